import { writeFileSync } from "node:fs";
import { expect } from "@playwright/test";
import { kubectl, recreate } from "./support/cluster.js";
import { button, link, test } from "./support/fixtures.js";

test("the switcher leaves an unreachable cluster and keeps the view", async ({
  page,
  startDashboard,
  expectedStatuses,
}, info) => {
  const file = info.outputPath("kubeconfig");
  const config = (/** @type {string[]} */ ...args) => kubectl(`--kubeconfig=${file}`, "config", ...args);
  writeFileSync(file, kubectl("config", "view", "--minify", "--flatten"), { mode: 0o600 });
  const reachable = "team/a & b";
  config("rename-context", config("current-context"), reachable);
  const value = (/** @type {string} */ path) => config("view", "--raw", `--output=jsonpath={${path}}`);
  config(
    "set",
    "clusters.stopped.certificate-authority-data",
    value(".clusters[0].cluster.certificate-authority-data"),
  );
  // A port on which this test has just stopped listening.
  const stopped = await startDashboard();
  await stopped.stop();
  config("set-cluster", "stopped", `--server=https://${new URL(stopped.origin).host}`);
  config("set-context", "stopped", "--cluster=stopped", `--user=${value(".users[0].name")}`);
  config("use-context", "stopped");
  recreate("configmap", "switched");

  expectedStatuses.add(502);
  const dashboard = await startDashboard(`--kubeconfig=${file}`);
  await page.goto(await dashboard.newLink());
  const switcher = page.getByRole("combobox", { name: "Cluster" });
  await expect(page.getByRole("main")).toContainText("cannot reach the API server");
  await expect(switcher).toHaveValue("stopped");

  await page.goto(dashboard.url("list/configmaps"));
  await switcher.selectOption(reachable);
  await expect(link(page, "switched")).toBeVisible();
  await switcher.selectOption("stopped");
  await expect(page.getByRole("main")).toContainText("cannot reach the API server");
  await page.goBack();
  await expect(switcher).toHaveValue(reachable);

  // An action must go to the selected cluster, not to the first.
  await link(page, "switched").click();
  await button(page, "Delete").click();
  await button(page.getByRole("dialog"), "Delete").click();
  await expect.poll(() => kubectl("get", "configmap", "switched", "--ignore-not-found")).toBe("");
});
