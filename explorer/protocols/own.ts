/** The name of the user's own protocol in URL fragments. */
export const OWN = "own";
