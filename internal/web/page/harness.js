// Drives a built site in a browser, for the tests and latency.js. CONCLAVE_TEST_SITE names its folder.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { basename, extname, join } from "node:path";
import { deflateSync } from "node:zlib";
import axe from "axe-core";
import { chromium, firefox } from "playwright-core";

/** @param {string} name */
export function setting(name) {
  const value = process.env[name];
  if (!value) throw new Error(`set ${name}; step_site in .ci/run shows how`);
  return value;
}

/** Encodes a file for a link. */
export const packed = (/** @type {string} */ text) => deflateSync(text).toString("base64url");

/** @typedef {{ status: number, headers: Record<string, string>, body: Buffer | string | null }} Reply */

/** Returns the path of the first of some programs that is installed. */
const findProgram = (/** @type {string[]} */ ...names) =>
  execFileSync("sh", ["-c", names.map((name) => `command -v ${name}`).join(" || ")], { encoding: "utf8" }).trim();

/**
 * Serves the site, and starts Chromium.
 * @param {string[]} flags The default value lets Chromium optimize only the hottest WebAssembly functions,
 * which saves a fifth of the processor time of a short visit.
 */
export async function launch(flags = ["--js-flags=--wasm-tiering-budget=500000000"]) {
  // The whole browser takes twice the processor time for each new page.
  const executablePath = findProgram("chromium-headless-shell", "chromium");
  return serveTo(await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic", ...flags] }));
}

/**
 * Serves the site, and starts an unmodified Firefox, which Playwright drives over WebDriver BiDi. Playwright
 * 1.65 and 1.66 cannot: they need the command emulation.setMediaFeaturesOverride, which Firefox ESR 153 lacks.
 * @param {string} downloadsPath
 */
export async function launchFirefox(downloadsPath) {
  return serveTo(await firefox.launch({
    channel: "moz-firefox",
    downloadsPath,
    executablePath: findProgram("firefox-esr", "firefox"),
    // Playwright turns off updates and telemetry. These turn off the rest of the background networking.
    env: { ...process.env, MOZ_REMOTE_SETTINGS_DEVTOOLS: "1" },
    firefoxUserPrefs: {
      "services.settings.server": "data:,#remote-settings-dummy/v1",
      "network.captive-portal-service.enabled": false,
      "network.dns.disabled": true,
      "network.trr.mode": 5,
      "browser.region.update.enabled": false,
      "browser.region.network.url": "",
      "extensions.systemAddon.update.enabled": false,
      "dom.push.connection.enabled": false,
    },
  }));
}

/**
 * Serves the site below a path, as a host that knows few file types would. A test can set host.alter,
 * which may change or delay the reply for a file.
 * @param {import("playwright-core").Browser} browser
 */
async function serveTo(browser) {
  const folder = setting("CONCLAVE_TEST_SITE");
  const types = new Map([[".html", "text/html"], [".js", "text/javascript"], [".css", "text/css"], [".svg", "image/svg+xml"]]);
  /** @type {{ alter?: (name: string, reply: Reply) => unknown }} */
  const host = {};
  const server = createServer(async (request, response) => {
    const path = new URL(request.url ?? "", "http://host").pathname.replace(/\/$/, "/index.html");
    const body = await readFile(join(folder, basename(path))).catch(() => null);
    const status = body && path.startsWith("/course") ? 200 : 404;
    /** @type {Reply} */
    const reply = { status, headers: { "Content-Type": types.get(extname(path)) ?? "text/plain" }, body };
    await host.alter?.(basename(path), reply);
    response.writeHead(reply.status, reply.headers).end(reply.body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  const stop = () => browser.close().finally(() => server.close());
  return { browser, base: `http://127.0.0.1:${port}/course/`, host, stop };
}

/**
 * Returns the means to use the terminal of a page, or of a frame in it.
 * @param {import("playwright-core").Page} page
 * @param {import("playwright-core").Page | import("playwright-core").FrameLocator} frame
 */
export function drive(page, frame = page) {
  page.setDefaultTimeout(120_000); // only a failure waits this long
  const screen = () => frame.locator(".xterm-rows > div");
  /** @param {string | RegExp} text */
  async function shows(text) {
    await screen().filter({ hasText: text }).first().waitFor({ state: "attached" }).catch(async () => {
      assert.fail(`no ${text} in:\n${(await screen().allTextContents()).join("\n")}`);
    });
  }
  /** @type {(line: string, result: string | RegExp) => Promise<void>} */
  async function enter(line, result) {
    await page.keyboard.type(line + "\n");
    await shows(result);
  }
  /** @param {string | RegExp} text */
  const notifies = (text) => frame.locator("#message", { hasText: text }).waitFor();
  /** @param {string} name */
  const press = (name) => frame.getByRole("button", { name }).last().click();
  /** Waits for text in the panel. */
  async function says(/** @type {string | RegExp} */ text) {
    await frame.locator("#panel").getByText(text).filter({ visible: true }).first().waitFor().catch(async () => {
      assert.fail(`no ${text} in:\n${await frame.locator("#panel").innerText()}`);
    });
  }
  /** Opens an entry of the menu. */
  async function choose(/** @type {string | RegExp} */ name) {
    await frame.locator("#contents").click();
    await frame.getByRole("dialog").getByRole("link", { name }).click();
  }
  const dashboard = () => frame.locator("#state").waitFor();
  return { screen, shows, enter, notifies, press, says, choose, dashboard };
}

export const phone = { viewport: { width: 360, height: 700 }, hasTouch: true, isMobile: true };

/** Goes to a control with Tab, or with Shift-Tab if it is before the focus, and presses Enter. */
export async function useByKeyboard(/** @type {import("playwright-core").Locator} */ target) {
  await target.waitFor();
  for (let presses = 0; presses < 100; presses++) {
    const key = await target.evaluate((e) => {
      const position = document.activeElement?.compareDocumentPosition(e) ?? 0;
      return position === 0 ? "Enter" : position & Node.DOCUMENT_POSITION_FOLLOWING ? "Tab" : "Shift+Tab";
    });
    await target.page().keyboard.press(key);
    if (key === "Enter") return;
  }
  assert.fail(`Tab does not reach ${target}`);
}

/** Fails if axe-core finds a violation of WCAG 2.1 AA, or else of the given rules. */
export async function checkAccessibility(/** @type {import("playwright-core").Page} */ page,
  runOnly = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"]) {
  if (await page.evaluate(() => !("axe" in window))) await page.evaluate(axe.source);
  /** @type {axe.AxeResults} */
  const { violations } = await page.evaluate(`axe.run(${JSON.stringify({ runOnly, resultTypes: ["violations"] })})`);
  assert.deepEqual(violations.flatMap(({ nodes }) => nodes.map((node) => `${node.html}: ${node.failureSummary}`)), []);
}
