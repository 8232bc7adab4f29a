import { expect } from "@playwright/test";
import { kubectl, recreate } from "./support/cluster.js";
import { link, test } from "./support/fixtures.js";

test("the page keeps its rows while the API server is down, and recovers", async ({
  page,
  dashboard,
  expectedStatuses,
}) => {
  const pid = Number(process.env.API_SERVER_PID);
  test.skip(!(pid > 1), "API_SERVER_PID must name a process that this test may kill, and that is then restarted");
  await dashboard.logIn(page);
  await page.goto(dashboard.url("list/configmaps"));
  await expect(link(page, "kube-root-ca.crt")).toBeVisible();

  for (const status of [500, 502, 503, 504]) expectedStatuses.add(status);
  process.kill(pid, "SIGKILL");
  const banner = page.getByRole("alert").filter({ hasText: "Disconnected since" });
  // One check for both, because the API server soon restarts.
  await expect(page.getByRole("main")).toContainText(/Disconnected since.*does not respond.*kube-root-ca.crt/s);

  await expect(banner).toBeHidden({ timeout: 120_000 });
  await expect(() => recreate("configmap", "after-restart")).toPass({ timeout: 60_000 });
  await expect(link(page, "after-restart")).toBeVisible();
  kubectl("delete", "configmap", "after-restart");
});
