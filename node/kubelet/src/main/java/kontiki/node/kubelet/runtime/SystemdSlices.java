package kontiki.node.kubelet.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.base.files.DurableFiles;
import kontiki.base.process.CommandRunner;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.PodLimits;
import org.jspecify.annotations.Nullable;

/**
 * Manages cgroups that are systemd slices. systemd would overwrite a limit that is written to the
 * cgroup's files, so limits are properties of the unit. They last until the next boot.
 */
final class SystemdSlices {
  private static final Path RUNTIME_UNITS = Path.of("/run/systemd/system");
  private static final String RELOAD = "daemon-reload";
  private static final String DROP_IN = "kontiki-shutdown.conf";
  private static final ReentrantLock DROP_IN_LOCK = new ReentrantLock();

  /**
   * Marks a drop-in that systemd has read. A reload makes systemd reset the memory.oom.group of
   * running containers, so a restart of the kubelet must not cause one.
   */
  private static final String LOADED = "kontiki-loaded";

  private SystemdSlices() {}

  static boolean isSlice(String cgroup) {
    return cgroup.endsWith(".slice");
  }

  static void start(String cgroup) throws IOException {
    keepDuringShutdown(cgroup);
    systemctl("start", List.of(unit(cgroup)));
  }

  /**
   * By default, a slice conflicts with shutdown.target, so systemd would kill all pods as soon as a
   * shutdown begins. This changes that for kubepods, its parents, and all slices below it.
   */
  private static void keepDuringShutdown(String cgroup) throws IOException {
    List<Path> directories = new ArrayList<>();
    for (Path slice : Path.of(cgroup)) {
      directories.add(RUNTIME_UNITS.resolve(slice + ".d"));
      if (slice.toString().matches("(.*-)?kubepods\\.slice")) {
        directories.add(descendantDropIns(slice.toString()));
        break;
      }
    }
    DROP_IN_LOCK.lock();
    try {
      directories.removeIf(directory -> Files.exists(directory.resolve(LOADED)));
      if (directories.isEmpty()) {
        return;
      }
      for (Path directory : directories) {
        DurableFiles.writeUnsynced(
            Files.createDirectories(directory).resolve(DROP_IN),
            "[Unit]\nDefaultDependencies=no\n".getBytes(StandardCharsets.US_ASCII));
      }
      // The slices of an earlier release may be running.
      systemctl(RELOAD, List.of());
      for (Path directory : directories) {
        DurableFiles.writeUnsynced(directory.resolve(LOADED), new byte[0]);
      }
    } finally {
      DROP_IN_LOCK.unlock();
    }
  }

  /** systemd applies these to every slice whose name starts like that of the directory. */
  private static Path descendantDropIns(String unit) {
    return RUNTIME_UNITS.resolve(unit.replaceFirst("\\.slice$", "-.slice.d"));
  }

  static void setLimits(String cgroup, PodLimits limits, boolean unified) throws IOException {
    Long quota = limits.cpuQuotaMicros();
    set(
        cgroup,
        unified ? "CPUWeight=" + limits.cpuWeight() : "CPUShares=" + limits.cpuShares(),
        // systemd keeps only whole percents across a reload.
        "CPUQuota="
            + (quota == null ? "" : Math.ceilDiv(quota * 100, limits.cpuPeriodMicros()) + "%"),
        "CPUQuotaPeriodSec=" + limits.cpuPeriodMicros() + "us",
        (unified ? "MemoryMax=" : "MemoryLimit=") + amount(limits.memoryBytes()));
  }

  static String amount(@Nullable Long limit) {
    return Objects.toString(limit, "infinity");
  }

  static void set(String cgroup, String... properties) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("--runtime", unit(cgroup)));
    arguments.addAll(List.of(properties));
    systemctl("set-property", arguments);
  }

  /** Stops the slices, with all their processes, and removes their properties. */
  static void remove(List<String> cgroups) throws IOException {
    List<String> units = cgroups.stream().map(SystemdSlices::unit).toList();
    for (String unit : units) {
      DurableFiles.deleteTree(descendantDropIns(unit));
    }
    systemctl("revert", units);
    systemctl("stop", units);
  }

  private static String unit(String cgroup) {
    return String.valueOf(Path.of(cgroup).getFileName());
  }

  private static void systemctl(String verb, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("systemctl", verb));
    if (!verb.equals(RELOAD)) {
      command.add("--no-reload");
    }
    command.addAll(arguments);
    CommandRunner.Result result = CommandRunner.tryRun("", command);
    if (!result.isSuccess()) {
      throw new IOException(
          "the cgroup driver is systemd, but '%s' failed: %s"
              .formatted(String.join(" ", command), result.lastLine()));
    }
  }
}
