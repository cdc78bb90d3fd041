// Prints a file in the gzip format. The builder runs it with Node.js; it is no part of the site.
//
//   node compress.js FILE

import { readFileSync } from "node:fs";
import { gzip } from "libdeflate";

// From this level on, libdeflate makes the program a twentieth smaller than zlib does. Higher ones gain little more.
const level = 10;

process.stdout.write(gzip(readFileSync(process.argv[2] ?? ""), level));
