package kontiki.node.kubelet.stats;

import java.time.Instant;

/**
 * The cumulative CPU time and the current memory usage of a group of processes.
 *
 * @param workingSetBytes the memory usage minus the inactive file cache
 */
record CpuMemoryUsage(
    Instant at,
    long cpuNanos,
    long memoryBytes,
    long workingSetBytes,
    long rssBytes,
    long pageFaults,
    long majorPageFaults) {}
