package kontiki.node.host.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.doctor.Result.Status;
import kontiki.node.host.machine.BootService;
import kontiki.node.host.machine.DiskRoom;
import kontiki.node.host.machine.Packages;
import kontiki.node.host.machine.Preflight;
import kontiki.node.host.service.ServiceControl;
import kontiki.node.proxy.program.CommandRunner;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;

/** The checks of the host, which run with or without a cluster. */
final class HostChecks {

  private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");
  private static final String SYNC_CLOCK = "timedatectl set-ntp true";

  /** The kubelet's default eviction threshold. */
  private static final int MIN_FREE_INODES_PERCENT = 5;

  private final Host host;
  private final ClusterSpec spec;

  HostChecks(Host host) {
    this.host = host;
    this.spec = host.spec();
  }

  List<Check> start() {
    HostNetworkChecks network = new HostNetworkChecks(host);
    return List.of(
        Check.start("root", this::root),
        Check.start("packages", HostChecks::packages),
        asRoot("kernel", this::kernel),
        Check.start("resources", this::resources),
        asRoot("disk", this::disk),
        Check.start("mounts", () -> Result.of(Status.WARNING, Preflight.warnings(), "/ is shared")),
        asRoot("ports", this::ports),
        asRoot("clock", this::clock),
        Check.start("service", this::service),
        asRoot("firewall", network::firewall),
        Check.start("routes", network::routes),
        asRoot("forwarding", network::forwarding),
        Check.start("network-manager", network::networkManager),
        Host.isIsolated(spec)
            ? Check.done("name-servers", Host.ISOLATED)
            : Check.start("name-servers", () -> NameServers.check(RESOLV_CONF, NameServers.PORT)));
  }

  private Check asRoot(String name, Callable<Result> body) {
    return host.isRoot() ? Check.start(name, body) : Check.done(name, Result.skipped("needs root"));
  }

  private Result root() throws IOException {
    return host.isRoot()
        ? Result.of(Status.FAIL, Preflight.basics(spec.dataDirectory()), "running as root")
        : Result.fail("a cluster and most checks need root", "sudo " + Called.NAME + " doctor");
  }

  private static Result packages() {
    String missing = String.join(" ", Packages.missing());
    if (missing.isEmpty()) {
      return Result.ok("all required programs are installed");
    }
    return Result.fail(
        "not installed: " + missing,
        Packages.canInstall()
            ? "apt-get install " + missing
            : "install your distribution's equivalents of these Debian packages");
  }

  private Result kernel() throws IOException {
    // Preflight would load br_netfilter, which changes how all bridges of the host filter traffic.
    if (!Files.exists(Path.of("/proc/sys/net/bridge"))
        && Host.hasProgram("modprobe")
        && CommandRunner.tryRun("", List.of("modprobe", "--dry-run", "br_netfilter")).isSuccess()) {
      return Result.skipped(
          "br_netfilter is available but not loaded; run 'modprobe br_netfilter' to include the"
              + " kernel, nft and cgroups");
    }
    return Result.of(
        Status.FAIL, Preflight.kernel(spec), "modules, nft and cgroups support a cluster");
  }

  /** These are the requirements of a first start; an existing cluster starts without them. */
  private Result resources() throws IOException {
    return Result.of(
        host.exists() ? Status.WARNING : Status.FAIL,
        Preflight.resources(spec),
        "enough memory, disk space and inotify instances");
  }

  private Result disk() throws IOException {
    Path directory = spec.dataDirectory();
    while (!Files.exists(directory)) {
      directory = Objects.requireNonNull(directory.getParent());
    }
    List<Result> problems = new ArrayList<>();
    DiskRoom.warnings(spec).forEach(warning -> problems.add(Result.warning(warning)));
    String[] counts =
        CommandRunner.run("stat", "-f", "-c", "%d %c", directory.toString()).strip().split(" ", 2);
    inodes(directory, Long.parseLong(counts[0]), Long.parseLong(counts[1]))
        .ifPresent(problems::add);
    return Result.of(problems, "space and inodes are above the eviction thresholds");
  }

  /** A file system without a limit, such as btrfs, reports a total of 0. */
  static Optional<Result> inodes(Path directory, long free, long total) {
    double percent = 100.0 * free / total;
    if (total == 0 || percent >= 2 * MIN_FREE_INODES_PERCENT) {
      return Optional.empty();
    }
    return Optional.of(
        new Result(
            percent < MIN_FREE_INODES_PERCENT ? Status.FAIL : Status.WARNING,
            "the disk with %s has only %d of %d inodes free".formatted(directory, free, total),
            List.of("delete files; 'du --inodes -x -d 3 " + directory + "' shows where they are")));
  }

  private Result ports() throws IOException {
    if (host.isRunning()) {
      return Result.skipped("the running cluster uses them");
    }
    return Result.of(
        Status.FAIL,
        host.exists() ? Preflight.ports(spec) : Preflight.leftovers(spec),
        "the cluster's ports are free");
  }

  private Result clock() throws IOException {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Optional<Result> early = beforeCertificates(spec.layout().pki(), now);
    if (early.isPresent()) {
      return early.get();
    }
    boolean isSynchronized =
        Files.isDirectory(Path.of("/run/systemd/system"))
            ? CommandRunner.tryRun("", List.of("timedatectl", "show", "-p", "NTPSynchronized"))
                .output()
                .contains("=yes")
            // Without options, adjtimex only reads.
            : !CommandRunner.run("busybox", "adjtimex").contains("UNSYNC");
    return isSynchronized
        ? Result.ok("synchronized")
        : Result.warning("the clock is not synchronized with a time server", SYNC_CLOCK);
  }

  static Optional<Result> beforeCertificates(Path pki, Instant now) throws IOException {
    Path file = pki.resolve(CertificateSet.API_SERVER.directory()).resolve("ca.crt");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    return Pem.certificates(Files.readString(file), file.toString()).stream()
        .map(certificate -> certificate.getNotBefore().toInstant())
        .filter(now::isBefore)
        .findFirst()
        .map(start ->
            Result.fail(
                "the clock says %s, but the cluster's CA is not valid before %s"
                    .formatted(now, start),
                SYNC_CLOCK));
  }

  private Result service() throws IOException {
    if (!spec.site().isMachine()) {
      return Result.skipped("only hosts set up by 'init' or 'join' need kontiki.service");
    }
    if (!BootService.HERE.isAvailable()) {
      return Result.skipped("systemd is not running, or kontiki.service is not installed");
    }
    List<Result> problems = new ArrayList<>();
    if (!CommandRunner.tryRun("", List.of("systemctl", "is-enabled", "kontiki")).isSuccess()) {
      problems.add(
          Result.warning(
              "kontiki.service is not enabled, so this node will not start after a reboot",
              "systemctl enable kontiki"));
    }
    if (!ServiceControl.isRunning()) {
      problems.add(Result.warning("kontiki.service is not active", "systemctl start kontiki"));
    }
    return Result.of(problems, "kontiki.service is enabled and active");
  }
}
