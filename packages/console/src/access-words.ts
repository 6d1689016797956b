export const wordOf = (name: string) => name.toLowerCase().replaceAll('_', '-')
/** `User:ada` is ada; other kinds keep their name. */
export const nameOf = (principal: string) =>
  principal === 'User:*' ? 'all users' : principal.replace(/^User:/, '')
