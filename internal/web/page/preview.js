// Takes the picture of the first page that previews of a link to the site show, and the manual.
//
//   CONCLAVE_TEST_SITE=DIR node preview.js ../../../docs/charts/website.png
//
// The site has a limit on its size, so reduce the colours afterwards: pngquant 48 --nofs --strip --ext .png --force FILE.

import { drive, launch } from "./harness.js";

const [path] = process.argv.slice(2);
if (!path) throw new Error("name the file to write");

const { browser, base, stop } = await launch(["--disable-lcd-text"]);
const page = await browser.newPage({ viewport: { width: 1200, height: 630 }, colorScheme: "dark", reducedMotion: "reduce" });
const { says, shows } = drive(page);
await page.goto(base);
await says("Lose a vote");
await shows("paused");
await page.screenshot({ path });
await stop();
