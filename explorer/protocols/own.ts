/** The name of the user's own protocol in addresses. */
export const OWN = "own";
