// Prints the time from opening the site to the first prompt, and from a key on the dashboard to the
// changed screen. Each run has a new browser profile, so nothing is cached. The download is local.
// Chromium itself computes for about a second to open a profile, so the start is measured twice: during
// that work, and after it.
//
//   CONCLAVE_TEST_SITE=DIR node latency.js

import { launch } from "./harness.js";

const runs = 5;
const keys = 20;

/** Runs in the page: records when a key is pressed, and when the text of the screen then changes. */
function observe() {
  let text = "";
  addEventListener("keydown", ({ timeStamp }) => performance.mark("key", { startTime: timeStamp }), true);
  new MutationObserver(() => {
    const now = document.querySelector(".xterm-rows")?.textContent?.trim() ?? "";
    if (now !== text) performance.mark(now.includes("kv>") ? "prompt" : "screen");
    text = now;
  }).observe(document, { subtree: true, childList: true });
}

/** @type {(name: string, times: number[]) => void} */
function report(name, times) {
  const sorted = times.toSorted((a, b) => a - b).map(Math.round);
  console.log(`${name}: median ${sorted[sorted.length >> 1]} ms, from ${sorted[0]} to ${sorted.at(-1)} ms`);
}

const { browser, base, stop } = await launch([]);
const [starts, idleStarts, presses] = /** @type {[number[], number[], number[]]} */ ([[], [], []]);
for (let run = 0; run < 2 * runs; run++) {
  const isIdle = run >= runs;
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  const first = async (/** @type {string} */ mark) => {
    const found = await page.waitForFunction((m) => performance.getEntriesByName(m)[0]?.startTime, mark, { polling: 100 });
    return Number(await found.jsonValue());
  };
  await page.addInitScript(observe);
  if (isIdle) await page.waitForTimeout(2000);
  await page.goto(base + "#run=");
  (isIdle ? idleStarts : starts).push(await first("prompt"));
  await page.goto(base + "#run=dash+in-doubt");
  await page.locator("#state").waitFor();
  for (let key = 0; key < keys && !isIdle; key++) {
    await page.waitForTimeout(700); // for the animation to end
    await page.evaluate(() => performance.clearMarks());
    await page.keyboard.press("n");
    presses.push((await first("screen")) - (await first("key")));
  }
  await page.close();
}
await stop();
report("first prompt, while the browser opens its profile", starts);
report("first prompt, in an idle browser", idleStarts);
report("key n on the dashboard", presses);
