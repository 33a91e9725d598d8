/** The version in `package.json`. A constant, because a bundled program lacks that file. */
export const VERSION: string = "0.11.0";
