package kontiki.node.host.supervise;

import java.nio.file.Path;

/**
 * The JVM options of each component: heap sizes and C2 JIT thresholds. With the default thresholds
 * C2 takes nearly half of the startup time, so they are 10 times higher for the gateway, and 100
 * times higher for the rest. The datastore and the API server make C2 cheaper instead. Cipher code
 * is compiled by C2 immediately: see the class path file that the build writes. The supervisor does
 * almost no encryption.
 */
enum JvmOptions {
  // Range results and log entries are short-lived, and without its own limit the young generation
  // would be 128 MB. Native memory freed by RocksDB and networking is returned to the OS every 10
  // s, and free heap is returned right after a full GC.
  ETCD(
      "-Xms48m -Xmn16m -Xmx384m -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=30"
          + " -XX:-ShrinkHeapInSteps -XX:TrimNativeHeapInterval=10000"
          // Huge pages for heap and code cut the CPU time of a single-client put by a fifth to a
          // third in a VM, where each page table walk costs twice as much.
          + " -XX:+UseTransparentHugePages -XX:ReservedCodeCacheSize=64m",
      C2Thresholds.EARLY),
  APISERVER(Heap.PROPORTIONAL, C2Thresholds.EARLY),
  CONTROLLERS(Heap.PROPORTIONAL, C2Thresholds.RARE),
  SCHEDULER(Heap.PROPORTIONAL, C2Thresholds.RARE),
  KUBELET(Heap.NODE_HEAP, C2Thresholds.RARE),
  PROXY("-Xmx128m", C2Thresholds.RARE),
  GATEWAY("-Xmx128m", C2Thresholds.LATE),
  // Several components in one process. Freed memory is returned to the OS as for {@link #ETCD}.
  CONTROL_PLANE(
      "-Xms96m -Xmn40m "
          + Heap.PROPORTIONAL
          + " -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=30"
          + " -XX:-ShrinkHeapInSteps -XX:TrimNativeHeapInterval=10000",
      C2Thresholds.EARLY),
  NODE(Heap.NODE_HEAP, C2Thresholds.RARE),
  // C2 makes the gateway about 25% faster.
  NODE_WITH_GATEWAY(Heap.NODE_HEAP, C2Thresholds.LATE),
  SUPERVISE("-Xms12m -Xmn4m -Xmx64m -XX:TrimNativeHeapInterval=10000", C2Thresholds.NEVER);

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
        heap,
        "-XX:+UseSerialGC",
        c2Thresholds.options,
        "-XX:+ExitOnOutOfMemoryError",
        // Map the AOT cache without relocation, so that all components share its pages. At a random
        // address each process would need 45 MB of private memory.
        "-XX:+UnlockDiagnosticVMOptions",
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
    /** Components whose memory grows with the object count may use a quarter of host memory. */
    static final String PROPORTIONAL = "-XX:MaxRAMPercentage=25";

    /** Memory used while starting pods is returned to the OS afterwards. */
    static final String NODE_HEAP =
        "-Xms32m -Xmn12m -Xmx192m -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=30"
            + " -XX:-ShrinkHeapInSteps -XX:TrimNativeHeapInterval=10000";
  }

  /** When C2 compiles a method. */
  private enum C2Thresholds {
    // The default thresholds, for code in which no method dominates. With little inlining, C2 is
    // done sooner and its code is smaller.
    EARLY(
        "-XX:FreqInlineSize=35 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=4"
            + " -XX:LoopUnrollLimit=0 -XX:LoopOptsCount=5 -XX:-DoEscapeAnalysis"),
    LATE(
        "-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000"
            + " -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000"),
    RARE(
        "-XX:Tier4InvocationThreshold=500000 -XX:Tier4MinInvocationThreshold=60000"
            + " -XX:Tier4CompileThreshold=1500000 -XX:Tier4BackEdgeThreshold=4000000"),
    NEVER("-XX:TieredStopAtLevel=1");

    final String options;

    C2Thresholds(String options) {
      this.options = options;
    }
  }
}
