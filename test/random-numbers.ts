export { randomNumbers } from "../tables/random-numbers.ts";
