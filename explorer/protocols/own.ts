/** The name of the user's own protocol in URL fragments. */
export const OWN = "own";

/** The export under which the command adds the text of a saved trace to the user's module. */
export const SAVED_TRACE = "quorateSavedTrace";
