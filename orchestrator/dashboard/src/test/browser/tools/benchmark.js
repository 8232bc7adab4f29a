// Measures the pod list of all namespaces. tests/tools/benchmarks/dashboard describes the options.
import { chromium } from "@playwright/test";
import { execFile, execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs, promisify } from "node:util";
import { LAUNCH_OPTIONS } from "../support/chromium.js";
import { Dashboard } from "../support/dashboard.js";

/** @import { Browser, Page } from "@playwright/test" */

const TIMEOUT_MILLIS = 600_000;
const SAMPLE_MILLIS = 5_000;
/** Sorts first, so that its pods are the rows that the page shows. */
const CHURN_NAMESPACE = "0-dashboard-benchmark";
const CHURN_PODS = 50;

const KUBECTL = process.env.KUBECTL ?? "kubectl";
const { values: options } = parseArgs({
  options: { rounds: { type: "string", default: "5" }, minutes: { type: "string", default: "10" } },
});
const rounds = Number(options.rounds);
const minutes = Number(options.minutes);
if (!(Number.isInteger(rounds) && rounds > 0 && minutes >= 0)) {
  throw new Error("--rounds must be a positive integer, and --minutes must not be negative");
}

const browser = await chromium.launch(LAUNCH_OPTIONS);
try {
  await compareFirstRows();
  if (minutes > 0) await withPodList(measureMemory);
} finally {
  await browser.close();
}

/** @param {string[]} args */
async function kubectl(...args) {
  const { stdout } = await promisify(execFile)(KUBECTL, args, { maxBuffer: Infinity, timeout: TIMEOUT_MILLIS });
  return stdout;
}

/**
 * Opens the pod list on a new dashboard process, which has not read any pod yet.
 * @param {(page: Page, dashboard: Dashboard, firstRowsMillis: number) => unknown} use
 */
async function withPodList(use) {
  const dashboard = await Dashboard.start();
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    page.setDefaultTimeout(TIMEOUT_MILLIS);
    // A link leads to the overview, which reads the pods. Only a view that reads none may come before the list.
    await page.route(/\/api\/(overview|problems)\?/, (route) => route.abort());
    await dashboard.logIn(page);
    await page.goto(`${dashboard.origin}/#/kinds?namespace=`);
    await page.getByRole("heading", { name: "All kinds" }).waitFor();
    await page.unrouteAll();

    const started = performance.now();
    await page.goto(`${dashboard.origin}/#/list/pods?namespace=`);
    await page.waitForFunction(() => document.querySelector("tbody tr"));
    await use(page, dashboard, performance.now() - started);
    await page.close();
  } finally {
    await dashboard.stop();
  }
}

async function compareFirstRows() {
  /** @type {{dashboard: number[], kubectl: number[]}} */
  const millis = { dashboard: [], kubectl: [] };
  for (let round = 1; round <= rounds; round++) {
    await withPodList((_page, _dashboard, firstRowsMillis) => millis.dashboard.push(Math.round(firstRowsMillis)));
    const started = performance.now();
    const output = await kubectl("get", "pods", "--all-namespaces", "--no-headers");
    millis.kubectl.push(Math.round(performance.now() - started));
    const pods = output.split("\n").length - 1;
    console.log(
      `Round ${round}: first rows ${millis.dashboard.at(-1)} ms, kubectl ${millis.kubectl.at(-1)} ms, ${pods} pods`,
    );
  }
  console.log(`Median: first rows ${median(millis.dashboard)} ms, kubectl ${median(millis.kubectl)} ms`);
}

/** @param {number[]} values */
function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];
}

/**
 * @param {Page} page
 * @param {Dashboard} dashboard
 */
async function measureMemory(page, dashboard) {
  const session = await page.context().newCDPSession(page);
  const deadline = performance.now() + minutes * 60_000;
  /** @type {Record<string, {"peak MB": number, "last MB": number}>} */
  const table = {};
  const sample = async () => {
    do {
      await pause(SAMPLE_MILLIS);
      const renderer = await rendererMemory(browser);
      const server = processMemory(dashboard.pid);
      for (const [name, bytes] of Object.entries({
        "tab: JS heap": (await session.send("Runtime.getHeapUsage")).usedSize,
        "tab: renderer PSS": renderer.pss,
        "tab: renderer private": renderer.private,
        "dashboard: PSS": server.pss,
        "dashboard: private": server.private,
      })) {
        const last = Math.round(bytes / 1e5) / 10;
        table[name] = { "peak MB": Math.max(table[name]?.["peak MB"] ?? 0, last), "last MB": last };
      }
    } while (performance.now() < deadline);
  };
  const [replaced] = await Promise.all([churn(deadline), sample()]);
  const total = await page.getByRole("heading", { name: "Pods" }).locator("+ *").textContent();
  console.log(
    `The list of ${total} pods was open for ${minutes} minutes, while ${replaced} pods were created and deleted.`,
  );
  console.table(table);
}

/**
 * Creates and deletes pods until the deadline, and returns their number. They name a scheduler that does not exist, so
 * they never run.
 * @param {number} deadline
 */
async function churn(deadline) {
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: CHURN_NAMESPACE, generateName: "churn-" },
    spec: { schedulerName: "none", containers: [{ name: "main", image: "registry.invalid/none" }] },
  };
  const input = JSON.stringify({ apiVersion: "v1", kind: "List", items: Array(CHURN_PODS).fill(pod) });
  let count = 0;
  await kubectl("create", "namespace", CHURN_NAMESPACE);
  try {
    await kubectl("wait", "--for=create", `--namespace=${CHURN_NAMESPACE}`, "serviceaccount/default");
    for (; performance.now() < deadline; count += CHURN_PODS) {
      execFileSync(KUBECTL, ["create", "--validate=false", "--filename=-"], { input, timeout: TIMEOUT_MILLIS });
      await pause(1_000); // The page asks for its rows once a second.
      await kubectl("delete", `--raw=/api/v1/namespaces/${CHURN_NAMESPACE}/pods`);
    }
  } finally {
    await kubectl("delete", "namespace", CHURN_NAMESPACE, "--wait=false");
  }
  return count;
}

/**
 * Returns the memory of the largest renderer, which is the tab's. Chromium also keeps a spare one.
 * @param {Browser} browser
 */
async function rendererMemory(browser) {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  await session.detach();
  return processInfo
    .filter(({ type, id }) => type === "renderer" && !isBuiltIn(id))
    .map(({ id }) => processMemory(id))
    .reduce((a, b) => (a.private > b.private ? a : b));
}

/**
 * Returns whether a renderer draws a part of the browser itself.
 * @param {number} pid
 */
function isBuiltIn(pid) {
  return /--top-chrome-webui|--extension-process/.test(readFileSync(`/proc/${pid}/cmdline`, "utf8"));
}

/**
 * In bytes.
 * @param {number} pid
 */
function processMemory(pid) {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, "utf8");
  const read = (/** @type {string} */ name) => 1024 * Number(new RegExp(`^${name}: +(\\d+)`, "m").exec(text)?.[1]);
  return { pss: read("Pss"), private: read("Private_Clean") + read("Private_Dirty") };
}
