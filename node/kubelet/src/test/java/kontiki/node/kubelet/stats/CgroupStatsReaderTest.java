package kontiki.node.kubelet.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupStatsReaderTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");
  private static final String POD = "/kubepods/podx";

  @TempDir Path groups;
  @TempDir Path proc;

  @Test
  void readsSwapOfNodeAndContainers(@TempDir Path host) throws IOException {
    Files.createFile(host.resolve("cgroup.controllers"));
    Files.writeString(
        host.resolve("meminfo"), "SwapCached:  1 kB\nSwapTotal:  10 kB\nSwapFree:   7 kB\n");
    for (String max : List.of("max", "0", "8192")) {
      Path group = Files.createDirectory(host.resolve(max));
      Files.writeString(group.resolve("memory.swap.max"), max + "\n");
      Files.writeString(group.resolve("memory.swap.current"), "4096\n");
    }
    Files.createDirectory(host.resolve("no-accounting"));
    CgroupStatsReader stats = new CgroupStatsReader(host, host);

    assertThat(stats.swap("/")).contains(new SwapUsage(3072, 10_240L));
    assertThat(stats.swap("/max")).contains(new SwapUsage(4096, null));
    assertThat(stats.swap("/8192")).contains(new SwapUsage(4096, 8192L));
    assertThat(stats.swap("/0").orElseThrow().toSummary(Instant.EPOCH))
        .containsEntry("swapAvailableBytes", 0L);
    assertThat(stats.swap("/no-accounting")).isEmpty();
  }

  @Test
  void readsCgroupV2UnifiedHierarchyWithoutRootMemory() throws Exception {
    write(groups, "cgroup.controllers", "cpu memory");
    write(groups, "cpu.stat", "usage_usec 9000\n");
    write(groups, "memory.stat", "anon 1\nfile 99\nslab 40000\ninactive_file 24\n");
    write(proc, "meminfo", "MemTotal:  100 kB\nMemFree:  60 kB\n");
    write(groups, "kubepods/podx/cpu.stat", "usage_usec 7\nuser_usec 5\n");
    write(groups, "kubepods/podx/memory.current", "1000\n");
    write(
        groups,
        "kubepods/podx/memory.stat",
        "anon 300\ninactive_file 400\npgfault 5\npgmajfault 1\n");
    write(groups, "kubepods/podx/cgroup.procs", "");
    write(groups, "kubepods/podx/c/cgroup.procs", "41\n42\n");
    CgroupStatsReader stats = new CgroupStatsReader(groups, proc);
    assertThat(stats.usage(POD, NOW))
        .contains(new CpuMemoryUsage(NOW, 7_000, 1000, 600, 300, 5, 1));
    assertThat(stats.usage("/", NOW))
        .contains(new CpuMemoryUsage(NOW, 9_000_000, 100, 76, 1, 0, 0));
    assertThat(stats.processes(POD)).containsExactly(41L, 42L);
  }

  @Test
  void readsCgroupV1PerControllerHierarchies() throws Exception {
    write(groups, "cpuacct/kubepods/podx/cpuacct.usage", "7000\n");
    write(groups, "memory/kubepods/podx/memory.usage_in_bytes", "1000\n");
    write(
        groups,
        "memory/kubepods/podx/memory.stat",
        "rss 1\ninactive_file 2\ntotal_rss 300\ntotal_inactive_file 400\n"
            + "total_pgfault 5\ntotal_pgmajfault 1\n");
    CgroupStatsReader stats = new CgroupStatsReader(groups, proc);
    assertThat(stats.usage(POD, NOW))
        .contains(new CpuMemoryUsage(NOW, 7_000, 1000, 600, 300, 5, 1));
  }

  @Test
  void removedOrNewCgroupHasNoStats() throws Exception {
    CgroupStatsReader stats = new CgroupStatsReader(groups, proc);
    write(groups, "memory/kubepods/new/memory.stat", "");
    write(groups, "memory/kubepods/new/memory.usage_in_bytes", "0");
    assertThat(stats.usage("/kubepods/new", NOW)).as("no cpuacct yet").isEmpty();
    assertThat(stats.usage(POD, NOW)).isEmpty();
    assertThat(stats.processes(POD)).isEmpty();
    assertThat(stats.interfaces(41)).isEmpty();
  }

  @Test
  void readsExternalInterfaces() throws Exception {
    write(
        proc,
        "41/net/dev",
        """
        Inter-|   Receive                            |  Transmit
         face |bytes packets errs drop fifo frame compressed multicast|bytes packets errs drop
            lo:       1       1    0    0    0     0          0         0  1  1 0 0 0 0 0 0
          eth0:    1462      51    2    6    0     0          0         0 545 44 3 7 0 0 0 0
        """);
    assertThat(new CgroupStatsReader(groups, proc).interfaces(41))
        .containsExactly(new InterfaceStats("eth0", 1462, 51, 2, 6, 545, 44, 3, 7));
  }

  @Test
  void computesRateFromTwoSamples() {
    CpuRateTracker rates = new CpuRateTracker();
    assertThat(rates.nanoCores("a", used(NOW, 0))).isEmpty();
    assertThat(rates.nanoCores("a", used(NOW.plusSeconds(2), 1_000_000_000))).hasValue(500_000_000);
    assertThat(rates.nanoCores("a", used(NOW.plusMillis(2_500), 1_000_000_000)))
        .as("too early to compute a rate")
        .hasValue(500_000_000);
  }

  @Test
  void cgroupV1AndV2ReportSameLimits() throws Exception {
    write(groups, "1/cpu/g/cpu.cfs_quota_us", "50000\n");
    write(groups, "1/cpu/g/cpu.cfs_period_us", "100000\n");
    write(groups, "1/cpu/g/cpu.shares", "998\n");
    write(groups, "1/cpu/g/cpu.stat", "nr_periods 9\nnr_throttled 4\nthrottled_time 1500000000\n");
    write(groups, "1/memory/g/memory.stat", "cache 1\ntotal_cache 30\ntotal_swap 5\n");
    write(groups, "1/memory/g/memory.limit_in_bytes", "9223372036854771712\n");
    write(groups, "1/memory/g/memory.oom_control", "under_oom 0\noom_kill 2\n");
    write(groups, "2/cgroup.controllers", "cpu memory\n");
    write(groups, "2/g/cpu.max", "50000 100000\n");
    write(groups, "2/g/cpu.weight", "39\n");
    write(groups, "2/g/cpu.stat", "nr_periods 9\nnr_throttled 4\nthrottled_usec 1500000\n");
    write(groups, "2/g/memory.stat", "file 30\n");
    write(groups, "2/g/memory.swap.current", "5\n");
    write(groups, "2/g/memory.max", "max\n");
    write(groups, "2/g/memory.events", "oom 3\noom_kill 2\n");
    CgroupStatsReader one = new CgroupStatsReader(groups.resolve("1"), proc);
    CgroupStatsReader two = new CgroupStatsReader(groups.resolve("2"), proc);

    assertThat(one.limits("/g")).isEqualTo(two.limits("/g"));
    assertThat(two.limits("/g").values())
        .containsExactly(9.0, 4.0, 1.5, 100_000.0, 50_000.0, 998.0, 0.0, 30.0, 5.0, 2.0);
    assertThat(two.limits("/gone")).isEmpty();

    write(groups, "2/g/cpu.max", "max 100000\n");
    write(groups, "2/g/memory.max", "4096\n");
    assertThat(two.limits("/g"))
        .containsEntry(CgroupMetric.MEMORY_LIMIT_BYTES, 4096.0)
        .doesNotContainKeys(CgroupMetric.QUOTA_MICROS, CgroupMetric.PERIODS);
  }

  @Test
  void cgroupV1AndV2ReportSameDiskIo() throws Exception {
    write(
        proc,
        "diskstats",
        "   7  0 loop0 0 0 0 0 0 0 0 0\n"
            + " 254  0 vda 9 1 16 1 5 1 4 1\n"
            + " 254  1 vda1 8 1 8 1 5 1 4 1\n");
    write(groups, "sys/dev/block/254:1/partition", "1\n");
    write(
        groups,
        "1/blkio/g/blkio.throttle.io_serviced_recursive",
        "254:0 Read 3\n254:0 Write 2\n254:0 Total 5\n9:9 Read 1\nTotal 6\n");
    write(
        groups,
        "1/blkio/g/blkio.throttle.io_service_bytes_recursive",
        "254:0 Read 4096\n254:0 Write 512\nTotal 4608\n");
    write(groups, "2/cgroup.controllers", "io\n");
    write(
        groups,
        "2/g/io.stat",
        "254:0 rbytes=4096 wbytes=512 rios=3 wios=2 dios=0 cost.vrate=1.50\n7:0 \n");

    for (String version : List.of("1", "2")) {
      DiskIoReader disks =
          new DiskIoReader(
              new CgroupStatsReader(groups.resolve(version), proc), groups.resolve("sys"));
      assertThat(disks.of("/g"))
          .containsExactly(new DiskIoReader.DiskIo("/dev/vda", 3, 2, 4096, 512));
      assertThat(disks.of("/gone")).isEmpty();
      assertThat(disks.node())
          .containsExactly(new DiskIoReader.DiskIo("/dev/vda", 9, 5, 8192, 2048));
    }
  }

  private static CpuMemoryUsage used(Instant at, long cpuNanos) {
    return new CpuMemoryUsage(at, cpuNanos, 0, 0, 0, 0, 0);
  }

  private static void write(Path root, String file, String text) throws IOException {
    Path path = root.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  @Test
  void parsesPressureWithoutAFullLine() {
    assertThat(PressureStall.parse("some avg10=1.50 avg60=0.25 avg300=0.00 total=42\n"))
        .isEqualTo(
            new PressureStall(
                new PressureStall.Line(42, 1.5, 0.25, 0), new PressureStall.Line(0, 0, 0, 0)));
  }

  @Test
  void cpuRateFollowsClockThatWasSetBack() {
    CpuRateTracker rates = new CpuRateTracker();
    assertThat(rates.nanoCores("a", cpuAt(3600, 0))).isEmpty();
    assertThat(rates.nanoCores("a", cpuAt(0, 100))).isEmpty();
    assertThat(rates.nanoCores("a", cpuAt(10, 600))).hasValue(50);
  }

  private static CpuMemoryUsage cpuAt(long second, long cpuNanos) {
    return new CpuMemoryUsage(Instant.ofEpochSecond(second), cpuNanos, 0, 0, 0, 0, 0);
  }
}
