// Line icons on a grid of 24 by 24 units. They only decorate: each has a text beside it or on its button.

const PATHS = {
  logo: 'M3 9q4.5-5 9 0t9 0M3 16q4.5-5 9 0t9 0',
  overview: 'M4 4h6v9H4zM14 4h6v4h-6zM14 12h6v8h-6zM4 17h6v3H4z',
  topics: 'M4 6h16M4 12h16M4 18h10',
  groups: 'M9 11a3 3 0 1 0 0-6 3 3 0 0 0 0 6M3 19q0-5 6-5t6 5M16 5q3 1 3 3t-3 3M18 14.5q3 1 3 4.5',
  queues: 'M3 7h4v10H3zM10 7h4v10h-4zM17 12h4M19 9.5l2.5 2.5-2.5 2.5',
  'dead-letters': 'M3 6h18v12H3zM3 7l9 6 9-6',
  schemas: 'M9 4Q6 4 6 8t-3 4q3 0 3 4t3 4M15 4q3 0 3 4t3 4q-3 0-3 4t-3 4',
  nodes: 'M4 4h16v7H4zM4 13h16v7H4zM7.5 7.5h1M7.5 16.5h1',
  clients: 'M5 5h14v10H5zM2.5 19h19',
  access: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  changes: 'M12 20.5a8.5 8.5 0 1 0 0-17 8.5 8.5 0 0 0 0 17M12 7.5V12l3 2',
  search: 'M10.5 17a6.5 6.5 0 1 0 0-13 6.5 6.5 0 0 0 0 13M15.5 15.5L20 20',
  theme: 'M20 14A8.5 8.5 0 1 1 10 4a7.5 7.5 0 0 0 10 10',
} as const

export type IconName = keyof typeof PATHS

export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  )
}
