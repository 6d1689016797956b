// Orders of 1,000 customers as JSON lines for `weir produce orders -i json`: three of each, and 100,000 of a single
// one, who comes first. The payment of customer 13 fails.
const BACKLOG = Number(process.argv[2] ?? 100_000)
const CUSTOMERS = 1000

const write = (customer, number) => {
  const key = `customer-${customer}`
  const value = JSON.stringify({ customer, number, amount: 10 + (number % 90) })
  const line = JSON.stringify({ key, value, headers: { customer: key } })
  return process.stdout.write(`${line}\n`)
}

for (let number = 0; number < BACKLOG; number++) {
  if (!write(0, number)) await new Promise(resolve => process.stdout.once('drain', resolve))
}
for (let number = 0; number < 3; number++) {
  for (let customer = 1; customer < CUSTOMERS; customer++) write(customer, number)
}
