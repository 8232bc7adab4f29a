package kontiki.chaos.fault;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The faults that can be injected into a cluster. Each is reverted after a while. */
public enum FaultKind {
  KILL("kill -9 a random member, then restart it"),
  KILL_LEADER("kill -9 the leader, then restart it"),
  KILL_ALL("kill -9 all members at once, then restart them"),
  TERMINATE("SIGTERM a random member, then restart it"),
  TERMINATE_LEADER("SIGTERM the leader, then restart it"),
  ROLLING_RESTART("SIGTERM and restart each member in turn, as in an upgrade"),
  REPLACE(
      "remove a member, delete its data, add a new one as a learner, promote it",
      Requirement.PEERS),
  REPLACE_3(
      "replace three members in a row, with no retries", Requirement.PEERS, Requirement.KONTIKI),
  REPLACE_50("the same for 50 members; runs only if named", Requirement.PEERS, Requirement.KONTIKI),
  RESIZE(
      "remove two leaders in a row, add both back as learners, promote them",
      Requirement.PEERS,
      Requirement.KONTIKI),
  FORCE_NEW_CLUSTER(
      "kill -9 all members, force a new cluster on one, add the others back",
      Requirement.PEERS,
      Requirement.KONTIKI),
  PAUSE("SIGSTOP a random member, then SIGCONT"),
  PAUSE_LEADER("SIGSTOP the leader, then SIGCONT"),
  PARTITION("isolate a random minority from the other members", Requirement.PEERS),
  PARTITION_LEADER("isolate the leader from the other members", Requirement.PEERS),
  PARTITION_ONE_WAY(
      "block all traffic to, or all traffic from, a random member", Requirement.PEERS),
  PARTITION_BRIDGE("split the cluster into two halves that share one member", Requirement.PEERS),
  PARTITION_ALL("isolate every member from all others", Requirement.PEERS),
  DEAF_LEADER("block traffic to the leader, but not from it", Requirement.PEERS),
  STALE_LEADER(
      "block traffic from the leader and delay traffic to it until it is replaced",
      Requirement.PEERS),
  SLOW_LINK("add latency to a random member's links and limit their bandwidth", Requirement.PEERS),
  LOSSY_LINKS(
      "drop and duplicate packets between all members", Requirement.PEERS, Requirement.PACKETS),
  POWER_CUT("cut power to all members, losing unsynced data", Requirement.DISKS),
  FULL_DISK("fill a random member's disk, free the space, disarm the alarm", Requirement.DISKS),
  FULL_DISK_LEADER("the same for the leader's disk, for 8 to 14 s", Requirement.DISKS),
  SLOW_DISK("stall a random member's disk repeatedly", Requirement.DISKS),
  STALLED_DISK(
      "stall a random member's disk for 8 to 14 s: the others must accept writes",
      Requirement.DISKS),
  STALLED_DISK_LEADER("the same for the leader's disk", Requirement.DISKS),
  DISK_ERROR("inject I/O errors into all or part of a random member's disk", Requirement.DISKS),
  TORN_LOG("kill -9 a random member, append a partial entry to its log"),
  ROTATE_CERTIFICATES("rotate all keys and certificates without a restart"),
  ROTATE_AUTHORITIES("also rotate the CAs, trusting the old ones for a while", Requirement.KONTIKI),
  CLOCK_JUMP(
      "set a random member's clock forward or back", Requirement.KONTIKI, Requirement.CLOCKS),
  CLOCK_DRIFT(
      "make a random member's clock run fast or slow", Requirement.KONTIKI, Requirement.CLOCKS),
  FAILPOINT("kill a random member at a random failpoint in the write path", Requirement.KONTIKI),
  PANIC("make a random member fail to apply an entry: it must exit", Requirement.KONTIKI),
  OUTRUN(
      "SIGSTOP a random member until the others truncate their logs past it, then SIGCONT: it must"
          + " catch up",
      Requirement.PEERS,
      Requirement.KONTIKI),
  FLIPPED_BIT("flip a bit in a member's log: it must refuse to start", Requirement.KONTIKI),
  DEFRAGMENT("defragment a random member repeatedly"),
  HUGE_DELETE("delete 200,000 keys at once, on members with a small heap; runs only if named"),
  API_AWAY(
      "kill -9 every API server that starts, for half of --time, at most 5 min",
      Requirement.CLUSTER),
  UPSTREAM_GONE("make the nodes' upstream DNS server stop responding", Requirement.CLUSTER),
  KILL_NODE("kill -9 every process on a random node, including its pods", Requirement.CLUSTER),
  EXHAUST_DISK("fill a component's disk, then free the space", Requirement.CLUSTER),
  EXHAUST_INODES("use up the inodes of a component's disk, then free them", Requirement.CLUSTER),
  EXHAUST_HEAP("fill the API server's heap with objects, then delete them", Requirement.CLUSTER),
  EXHAUST_FILES("let a component open no more file descriptors", Requirement.CLUSTER),
  EXHAUST_PIDS("let a component start no more threads or processes", Requirement.CLUSTER),
  EXHAUST_CONNECTIONS("hold all connections that a component accepts", Requirement.CLUSTER),
  EXHAUST_PAIR("two of these six faults at once", Requirement.CLUSTER);

  /** A prerequisite of a fault that not every cluster or host meets. */
  public enum Requirement {
    PEERS("more than one member"),
    DISKS("root"),
    PACKETS("root and nftables"),
    CLOCKS("libfaketime"),
    KONTIKI("Kontiki's store"),
    CLUSTER("a full cluster");

    private final String description;

    Requirement(String description) {
      this.description = description;
    }

    @Override
    public String toString() {
      return description;
    }
  }

  private final String description;
  private final List<Requirement> needs;

  FaultKind(String description, Requirement... needs) {
    this.description = description;
    this.needs = List.of(needs);
  }

  /** Returns the help text, including the requirements. */
  public String description() {
    var notable =
        needs.stream()
            .filter(need -> need != Requirement.PEERS)
            .map(Requirement::toString)
            .toList();
    return notable.isEmpty()
        ? description
        : description + " (needs " + String.join(", ", notable) + ")";
  }

  public List<Requirement> needs() {
    return needs;
  }

  public boolean needs(Requirement need) {
    return needs.contains(need);
  }

  /** Returns whether {@code --faults all} includes this fault where it is available. */
  public boolean isInAll() {
    return this != REPLACE_50 && this != HUGE_DELETE;
  }

  /** Returns whether a ready cluster of three or more can keep accepting writes meanwhile. */
  public boolean leavesHealthyMajority() {
    return !List.of(KILL_ALL, FORCE_NEW_CLUSTER, PARTITION_ALL, LOSSY_LINKS, POWER_CUT)
        .contains(this);
  }

  /** Returns the name used on the command line, such as {@code kill-leader}. */
  public String flag() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * @throws IllegalArgumentException if the name is unknown, listing the valid ones
   */
  public static FaultKind of(String flag) {
    return Arrays.stream(values())
        .filter(kind -> kind.flag().equals(flag))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown fault '"
                    + flag
                    + "': choose all, none, or some of "
                    + Arrays.stream(values())
                        .map(FaultKind::flag)
                        .collect(Collectors.joining(","))));
  }
}
