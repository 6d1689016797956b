// The work that comparisons of schemas may do. Steps are counted instead of time, so that every node gives the same
// response. A step is about the work for one field or one listed value.

/** The comparison was given up: its result is unknown. */
export class BudgetError extends Error {
  constructor() {
    super('the comparison exceeded its step limit')
    this.name = 'BudgetError'
  }
}

export class StepBudget {
  #left: number

  constructor(steps: number = Number.POSITIVE_INFINITY) {
    this.#left = steps
  }

  /** Throws BudgetError. */
  spend(steps: number): void {
    this.#left -= steps
    if (this.#left < 0) throw new BudgetError()
  }
}
