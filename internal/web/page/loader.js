// A worker that downloads, decompresses and compiles the program, all at the same time. The page's
// own thread starts xterm.js meanwhile.

/** @type {(message: FromLoader) => void} */
const post = (message) => postMessage(message);

/** The size of the download. Content-Length will not do, since a host may compress it again. */
let size = 0;

/** Asks the host whether a cached copy is current, so that both files are of one build. */
async function get(/** @type {string} */ url) {
  const response = await fetch(url, { cache: "no-cache" });
  if (!response.ok) throw new Error(`${url}: HTTP status ${response.status}`);
  return response;
}

async function loadIndex() {
  /** @type {Site} */
  const site = await (await get("site.json")).json();
  size = site.size;
  post({ type: "site", site });
}

async function loadProgram() {
  let received = 0;
  const progress = new TransformStream({
    transform(/** @type {Uint8Array} */ chunk, out) {
      out.enqueue(chunk);
      received += chunk.length;
      if (size > 0) post({ type: "progress", fraction: received / size });
    },
  });
  const { body } = await get("conclave.bin");
  const wasm = body?.pipeThrough(progress).pipeThrough(new DecompressionStream("gzip"));
  return WebAssembly.compileStreaming(new Response(wasm, { headers: { "Content-Type": "application/wasm" } }));
}

Promise.all([loadProgram(), loadIndex()]).then(([program]) => post({ type: "program", program }), reportError);
