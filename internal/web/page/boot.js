// Explains why the page does not load. The builder copies this script into index.html, so that it
// runs even if no other file does. It is not a module, and must parse in an old browser.
{
  /** @param {string} text */
  const explain = (text) => {
    const show = () => {
      const problem = document.getElementById("problem");
      if (problem) problem.textContent = text;
    };
    if (document.readyState === "loading") document.addEventListener("readystatechange", show, { once: true });
    else show();
  };
  let hasFailed = false;
  /** @param {string} reason */
  const fail = (reason) => {
    if (!hasFailed) explain("conclave cannot start. " + reason);
    hasFailed = true;
    document.documentElement.classList.add("failed");
  };

  if (location.protocol === "file:") {
    fail("Browsers do not run it from a disk. Put this folder on a web server, or build it with --serve.");
  } else if (window.origin === "null") {
    fail("The sandbox of the frame around it lacks allow-same-origin. Open it in a tab of its own: " + location.href);
  } else {
    // A cached page may be of an earlier build, whose files are gone.
    const build = document.documentElement.dataset.build || "";
    const isReload = performance.getEntriesByType("navigation").some((entry) => Reflect.get(entry, "type") === "reload");
    fetch(location.href, { cache: "no-cache" }).then((response) => response.text()).then((html) => {
      if (!isReload && html.includes("data-build=") && !html.includes(`"${build}"`)) location.reload();
    }, () => {}); // the other requests report the failure
  }

  addEventListener("error", ({ target, message }) => {
    if (target instanceof HTMLScriptElement) {
      fail(`${target.getAttribute("src")}, or a script that it imports, is missing or is not served as ` +
        "text/javascript. Reload the page, and tell the owner of the site if that does not help.");
    } else if (target === window) {
      fail(`A file of the site may be missing, or this browser may be too old: ${message}`);
    }
  }, true);

  const patience = 10000; // in milliseconds
  let lastProgress = 0;
  const watchdog = setInterval(() => {
    const bar = document.querySelector("#progress");
    if (hasFailed || !(bar instanceof HTMLProgressElement) || !bar.offsetParent) return clearInterval(watchdog);
    explain(bar.value === lastProgress ? "This takes long: the network or this device is slow. Wait, or reload the page." : "");
    lastProgress = bar.value;
  }, patience);
}
