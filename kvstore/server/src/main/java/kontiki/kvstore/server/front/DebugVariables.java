package kontiki.kvstore.server.front;

import com.google.gson.JsonObject;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.raft.RaftStatus;

/**
 * Builds the document at {@code /debug/vars}, with those of etcd's fields that have a meaning here.
 * The command line is omitted, because the endpoint needs no login.
 */
final class DebugVariables {
  private DebugVariables() {}

  static JsonObject of(RaftNode node) {
    JsonObject variables = new JsonObject();
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      variables.addProperty("file_descriptor_limit", unix.getMaxFileDescriptorCount());
    }
    variables.add("memstats", memory());
    variables.add("raft.status", raft(node));
    return variables;
  }

  private static JsonObject memory() {
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    JsonObject memory = new JsonObject();
    memory.addProperty("Alloc", heap.getUsed());
    memory.addProperty("HeapAlloc", heap.getUsed());
    memory.addProperty("HeapSys", heap.getCommitted());
    memory.addProperty(
        "NumGC",
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .mapToLong(GarbageCollectorMXBean::getCollectionCount)
            .sum());
    return memory;
  }

  private static JsonObject raft(RaftNode node) {
    RaftStatus role = node.role();
    JsonObject status = new JsonObject();
    status.addProperty("id", Long.toHexString(role.self()));
    status.addProperty("term", role.term());
    status.addProperty("commit", Math.max(0, node.commitIndex()));
    status.addProperty("lead", Long.toHexString(role.leader()));
    status.addProperty("raftState", role.isLeader() ? "StateLeader" : "StateFollower");
    status.addProperty("applied", Math.max(0, node.appliedIndex()));
    return status;
  }
}
