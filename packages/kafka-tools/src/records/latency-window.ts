// Latencies of records that were acknowledged, and the lines that kafka-producer-perf-test prints of them.

const MIB = 1024 * 1024
/** Latencies that are kept at most: of more, every second one goes, again and again. */
const MAX_KEPT = 500_000

export class LatencyWindow {
  readonly #startedMs = performance.now()
  #latencies: number[] = []
  #step = 1
  #count = 0
  #bytes = 0
  #sumMs = 0
  #maxMs = 0

  get count(): number {
    return this.#count
  }

  add(latencyMs: number, bytes: number): void {
    if (this.#count % this.#step === 0) this.#latencies.push(Math.round(latencyMs))
    if (this.#latencies.length > MAX_KEPT) {
      this.#latencies = this.#latencies.filter((_, index) => index % 2 === 0)
      this.#step *= 2
    }
    this.#count++
    this.#bytes += bytes
    this.#sumMs += latencyMs
    this.#maxMs = Math.max(this.#maxMs, latencyMs)
  }

  /** While it runs. */
  line(): string {
    const { perSecond, mibPerSecond, averageMs } = this.#rates()
    return (
      `${this.#count} records sent, ${perSecond.toFixed(1)} records/sec (${mibPerSecond.toFixed(2)} MB/sec), ` +
      `${averageMs.toFixed(1)} ms avg latency, ${this.#maxMs.toFixed(1)} ms max latency.`
    )
  }

  /** At the end. */
  summary(): string {
    const { perSecond, mibPerSecond, averageMs } = this.#rates()
    const sorted = [...this.#latencies].sort((a, b) => a - b)
    const at = (share: number) =>
      sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? 0
    return (
      `${this.#count} records sent, ${perSecond.toFixed(6)} records/sec (${mibPerSecond.toFixed(2)} MB/sec), ` +
      `${averageMs.toFixed(2)} ms avg latency, ${this.#maxMs.toFixed(2)} ms max latency, ` +
      `${at(0.5)} ms 50th, ${at(0.95)} ms 95th, ${at(0.99)} ms 99th, ${at(0.999)} ms 99.9th.`
    )
  }

  #rates(): { perSecond: number; mibPerSecond: number; averageMs: number } {
    const seconds = Math.max(0.001, (performance.now() - this.#startedMs) / 1_000)
    return {
      perSecond: this.#count / seconds,
      mibPerSecond: this.#bytes / MIB / seconds,
      averageMs: this.#count === 0 ? 0 : this.#sumMs / this.#count,
    }
  }
}
