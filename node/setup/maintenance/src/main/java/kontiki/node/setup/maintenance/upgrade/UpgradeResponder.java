package kontiki.node.setup.maintenance.upgrade;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import kontiki.base.Release;
import kontiki.base.cli.Step;
import kontiki.node.setup.bootstrap.controlplane.KubeconfigApiServerUpdater;
import kontiki.node.setup.bootstrap.start.HostLock;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.maintenance.upgrade.UpgradeReport.State;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;

/**
 * Handles the current {@link UpgradeRequest} on this host, and reports the result. It does what
 * {@code upgrade apply} does, and only if this program is the requested release. Not thread-safe.
 */
public final class UpgradeResponder {
  private final ClusterSpec spec;
  private final String node;
  private final StepPrinter printer;
  private final SettingsCheck settings;

  /** Throws if this release would not start with a host's saved settings. */
  public interface SettingsCheck {
    void require(ClusterSpec spec) throws IOException;
  }

  public UpgradeResponder(ClusterSpec spec, SettingsCheck settings, StepPrinter printer) {
    this.spec = spec;
    this.node = spec.network().node();
    this.settings = settings;
    this.printer = printer;
  }

  /** Does nothing if there is no request for this host. */
  public void run(ApiClient api) throws InterruptedException {
    Optional<UpgradeRequest> request = UpgradeRequest.retry(() -> UpgradeRequest.find(api, node));
    if (request.isPresent()) {
      UpgradeReport result = handle(api, request.get());
      printer.step(
          "request " + result.requestId() + ": " + result.state() + " " + result.message());
      write(api, result);
    }
  }

  private UpgradeReport handle(ApiClient api, UpgradeRequest request) throws InterruptedException {
    String installed = Release.current().toString();
    if (!installed.equals(request.release())) {
      return new UpgradeReport(
          request.id(),
          State.FAILED,
          "it has " + installed + " installed: install the new package");
    }
    // Progress is sent in the background, because the API server may be what is restarting.
    try (ExecutorService sender = Executors.newSingleThreadExecutor()) {
      // Every host gets a request before any host restarts, so this fails early.
      settings.require(spec);
      Consumer<String> progress =
          step -> {
            printer.step(step);
            sender.execute(() -> send(api, new UpgradeReport(request.id(), State.WORKING, step)));
          };
      try (HostLock _ = HostLock.await(progress)) {
        if (!request.node().isEmpty()) {
          upgrade(api, progress);
        }
        return new UpgradeReport(request.id(), state(), "");
      }
    } catch (IOException | UncheckedIOException | PkiException | ApiException failed) {
      return new UpgradeReport(request.id(), State.FAILED, String.valueOf(failed.getMessage()));
    }
  }

  private State state() throws IOException {
    List<UpgradePlan.RunningProcess> outdated = plan().outdated();
    if (outdated.stream().anyMatch(UpgradePlan.RunningProcess::isSupervisor)) {
      return State.PENDING;
    }
    return outdated.isEmpty() && new HostUpgrade(spec, printer, printer::step).unhealthy().isEmpty()
        ? State.DONE
        : State.UNFINISHED;
  }

  private void send(ApiClient api, UpgradeReport progress) {
    try {
      write(api, progress);
    } catch (ApiException failed) {
      printer.step("warning: cannot report progress: " + failed.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(ApiClient api, UpgradeReport report) throws InterruptedException {
    var _ =
        UpgradeRequest.retry(() -> {
          report.write(api, node);
          return report;
        });
  }

  private UpgradePlan plan() {
    PkiDirectory pki = PkiDirectory.open(spec.layout().pki());
    return UpgradePlan.of(spec, new ProcessTopology(spec, pki).processes());
  }

  private void upgrade(ApiClient api, Consumer<String> progress)
      throws IOException, InterruptedException {
    if (spec.hasControlPlane() && !plan().outdated().isEmpty()) {
      // The saved list may still lack the control plane that was upgraded just before.
      var _ =
          SavedApiServerAddresses.write(spec.layout(), KubeconfigApiServerUpdater.liveServers(api));
    }
    var upgrade = new HostUpgrade(spec, printer, progress);
    Step.runAll(upgrade.steps(plan(), true));
    upgrade.awaitHealth();
  }
}
