// Prints orders as JSON lines for `weir produce orders -i json`: first 300 orders of customer 0, and
// then three orders of each of 99 other customers.
const BACKLOG = 300
const CUSTOMERS = 100

function print(customer, number) {
  const value = JSON.stringify({ customer, number, amount: 10 + (number % 90) })
  process.stdout.write(`${JSON.stringify({ key: `customer-${customer}`, value })}\n`)
}

for (let number = 0; number < BACKLOG; number++) print(0, number)
for (let number = 0; number < 3; number++) {
  for (let customer = 1; customer < CUSTOMERS; customer++) print(customer, number)
}
