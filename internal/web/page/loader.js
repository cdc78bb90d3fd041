// A worker that downloads, decompresses and compiles the program, all at the same time. The page's
// own thread starts xterm.js meanwhile.

import { get, getCompressed } from "./fetch.js";

/** @type {(message: FromLoader) => void} */
const post = (message) => postMessage(message);

/** The size of the download. Content-Length will not do, since a host may compress it again. */
let size = 0;

async function loadIndex() {
  /** @type {Site} */
  const site = await (await get("site.json")).json();
  size = site.size;
  post({ type: "site", site });
}

function loadProgram() {
  const reportProgress = (/** @type {number} */ received) => {
    if (size > 0) post({ type: "progress", fraction: received / size });
  };
  return WebAssembly.compileStreaming(getCompressed("conclave.bin", "application/wasm", reportProgress));
}

Promise.all([loadProgram(), loadIndex()]).then(([program]) => post({ type: "program", program }), reportError);
