/** The scope that CI exhausts beside the main one. */
import { testScopes } from "./matrix.ts";

testScopes(({ name }) => name === "server");
