package kontiki.node.host.supervise;

import java.nio.file.Path;

/**
 * The JVM options of each component; docs/jvm-settings.md gives the reasons. The launcher script
 * repeats them for components that are started by hand.
 */
enum JvmOptions {
  // Range results and log entries are short-lived, and without its own limit the young generation
  // would be 128 MB.
  ETCD(
      "-Xms48m -Xmn16m -Xmx384m"
          + Heap.SHRINK
          // Huge pages for heap and code cut the CPU time of a single-client put by a fifth to a
          // third in a VM, where each page table walk costs twice as much.
          + " -XX:+UseTransparentHugePages -XX:ReservedCodeCacheSize=64m",
      C2Thresholds.EARLY),
  APISERVER(Heap.CONTROL_PLANE, C2Thresholds.CONTROL_PLANE),
  CONTROLLERS(Heap.CONTROL_PLANE, C2Thresholds.CONTROL_PLANE),
  SCHEDULER(Heap.CONTROL_PLANE, C2Thresholds.CONTROL_PLANE),
  KUBELET(Heap.NODE_HEAP, C2Thresholds.RARE),
  PROXY("-Xmx128m", C2Thresholds.RARE),
  GATEWAY("-Xmx128m", C2Thresholds.LATE),
  // Several components in one process.
  CONTROL_PLANE(Heap.CONTROL_PLANE, C2Thresholds.CONTROL_PLANE),
  NODE(Heap.NODE_HEAP, C2Thresholds.RARE),
  // C2 makes the gateway about 25% faster.
  NODE_WITH_GATEWAY(Heap.NODE_HEAP, C2Thresholds.LATE),
  SUPERVISE(
      "-Xms12m -Xmn2m -Xmx64m -Dio.netty.allocator.type=unpooled" + Heap.SHRINK,
      C2Thresholds.NEVER);

  private final String heap;
  private final C2Thresholds c2Thresholds;

  JvmOptions(String heap, C2Thresholds c2Thresholds) {
    this.heap = heap;
    this.c2Thresholds = c2Thresholds;
  }

  /** Returns the options in the format that the launcher reads from KONTIKI_JVM_OPTIONS. */
  String text(Path tempDirectory) {
    return String.join(
        " ",
        "-XX:+UnlockDiagnosticVMOptions",
        heap,
        "-XX:+UseSerialGC",
        c2Thresholds.options,
        "-XX:+ExitOnOutOfMemoryError",
        // The default wakes an idle JVM four times per second.
        "-XX:AsyncDeflationInterval=5000",
        // Map the AOT cache without relocation, so that all components share its pages. At a random
        // address each process would need 45 MB of private memory.
        "-XX:ArchiveRelocationMode=0",
        // Write no files outside the data directory.
        "-XX:-UsePerfData",
        // Netty's events would load Flight Recorder at startup. The JDK's events remain available.
        "-Dio.netty.jfr.enabled=false",
        // Leak detection samples buffers and adds a check to each handover. Only tests enable it.
        "-Dio.netty.leakDetection.level=disabled",
        "-XX:ErrorFile=" + tempDirectory.resolve("crash-%p.log"),
        "-Djava.io.tmpdir=" + tempDirectory,
        "-Dkontiki.log=info");
  }

  /** Heap limits. */
  private static final class Heap {
    /** Returns free heap to the OS after each full GC, and freed native memory every 10 s. */
    static final String SHRINK =
        " -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=30 -XX:-ShrinkHeapInSteps"
            + " -XX:MarkSweepDeadRatio=0 -XX:TrimNativeHeapInterval=10000";

    /** Netty's default allocator keeps about three times as much memory. Chunks are 1 MB. */
    private static final String BUFFER_POOL =
        " -Dio.netty.allocator.type=pooled -Dio.netty.allocator.maxOrder=7"
            + " -Dio.netty.allocator.numDirectArenas=2 -Dio.netty.allocator.numHeapArenas=0";

    /**
     * Components whose memory grows with the object count may use a quarter of host memory. The
     * young generation grows with the live data.
     */
    static final String CONTROL_PLANE =
        "-Xms40m -XX:MaxRAMPercentage=25 -XX:NewSize=8m -XX:MaxNewSize=64m -XX:NewRatio=3"
            + SHRINK
            + " -XX:MaxTenuringThreshold=1 -XX:+UseTransparentHugePages -XX:+SegmentedCodeCache"
            + " -XX:ReservedCodeCacheSize=128m -Dkontiki.tuneCarriers=true"
            + " -Dkontiki.cpusPerEventLoop=2"
            + BUFFER_POOL;

    /** Memory used while starting pods is returned to the OS afterwards. */
    static final String NODE_HEAP =
        "-Xms20m -Xmx192m -XX:NewSize=4m -XX:MaxNewSize=8m -XX:NewRatio=4" + SHRINK + BUFFER_POOL;
  }

  /** When C2 compiles a method. */
  private enum C2Thresholds {
    // The default thresholds, for code in which no method dominates. With little inlining, C2 is
    // done sooner and its code is smaller.
    EARLY(
        "-XX:FreqInlineSize=35 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=4"
            + " -XX:LoopUnrollLimit=0 -XX:LoopOptsCount=5 -XX:-DoEscapeAnalysis"),
    // Compiles less of the code that only runs at startup, and no method twice with C1.
    CONTROL_PLANE(
        EARLY.options
            + " -XX:-AOTReplayTraining -XX:Tier0InvokeNotifyFreqLog=9 -XX:Tier3DelayOn=10000"
            + " -XX:C1MaxInlineSize=6"),
    LATE(
        "-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000"
            + " -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000"),
    RARE(
        "-XX:Tier4InvocationThreshold=500000 -XX:Tier4MinInvocationThreshold=60000"
            + " -XX:Tier4CompileThreshold=1500000 -XX:Tier4BackEdgeThreshold=4000000"
            + " -XX:-AOTReplayTraining -XX:Tier0InvokeNotifyFreqLog=9 -XX:Tier3DelayOn=10000"
            // Most methods never reach C2, so they would pay for profiling forever.
            + " -XX:-C1ProfileCalls -XX:-C1ProfileVirtualCalls -XX:-C1ProfileInlinedCalls"
            + " -XX:-C1ProfileBranches -XX:-C1ProfileCheckcasts -XX:C1MaxInlineSize=6"),
    NEVER("-XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining -XX:Tier0InvokeNotifyFreqLog=11");

    final String options;

    C2Thresholds(String options) {
      this.options = options;
    }
  }
}
