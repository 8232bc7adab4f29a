import { execFileSync } from "node:child_process";

/** Holds the objects of tests/e2e/src/test/resources/dashboard.yaml. */
export const NAMESPACE = process.env.DASHBOARD_NAMESPACE ?? "shop";

const TIMEOUT_MILLIS = 180_000;

/**
 * Runs kubectl in that namespace, and returns its output.
 * @param {string[]} args
 */
export function kubectl(...args) {
  return run(args, "");
}

/**
 * Applies an object of the core API group.
 * @param {string} kind
 * @param {string} name
 * @param {object} spec
 */
export function apply(kind, name, spec) {
  run(["apply", "--filename=-"], JSON.stringify({ apiVersion: "v1", kind, metadata: { name }, spec }));
}

/**
 * @param {string[]} args
 * @param {string} input
 */
function run(args, input) {
  return execFileSync(process.env.KUBECTL ?? "kubectl", [`--namespace=${NAMESPACE}`, ...args], {
    input,
    encoding: "utf8",
    stdio: "pipe",
    timeout: TIMEOUT_MILLIS,
  }).trim();
}

/**
 * @param {string} object such as deployment/storefront
 * @param {string} path such as .spec.replicas
 */
export function field(object, path) {
  return kubectl("get", object, `--output=jsonpath={${path}}`);
}

/**
 * Returns the name of one pod of a workload.
 * @param {string} app
 */
export function podOf(app) {
  return kubectl("get", "pods", `--selector=app=${app}`, "--output=jsonpath={.items[0].metadata.name}");
}

/**
 * Creates an object, in place of any that an earlier run left.
 * @param {string} kind
 * @param {string} name
 * @param {string[]} options
 */
export function recreate(kind, name, ...options) {
  kubectl("delete", kind, name, "--ignore-not-found");
  kubectl("create", kind, name, ...options);
}
