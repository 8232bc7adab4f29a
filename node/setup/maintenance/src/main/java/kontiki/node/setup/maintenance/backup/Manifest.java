package kontiki.node.setup.maintenance.backup;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.setup.host.system.ErrorText;

/**
 * The contents of a full backup. It is stored last, with the control plane, so a backup exists only
 * once all its data does.
 *
 * @param id the time at which the backup began, such as {@code 20260131-030000}, in UTC
 * @param passwords the passwords of the nodes' repositories, by node name
 * @param volumes the copies that a restore of the cluster uses
 * @param omitted what the backup leaves out by design
 * @param failures what it should have saved but could not
 * @param retained other copies that must not expire: see {@link CopyHistory}
 * @param unsaved why the backup made no good copy of a PVC, by NAMESPACE/NAME; or of the volumes of
 *     a workload, by NAMESPACE/KIND/NAME
 */
public record Manifest(
    int format,
    String id,
    Map<String, String> passwords,
    List<HostCopy> hosts,
    List<VolumeCopy> volumes,
    List<String> omitted,
    List<String> failures,
    List<VolumeCopy> retained,
    Map<String, String> unsaved) {
  static final int FORMAT = 1;
  static final String FILE = "manifest.json";

  /** Release 1.0.0 wrote neither of the last two fields. */
  public Manifest {
    retained = Objects.requireNonNullElse(retained, List.of());
    unsaved = Objects.requireNonNullElse(unsaved, Map.of());
  }

  /** How far the files of a copy belong to one moment. */
  public enum Consistency {
    UNCHANGED("consistent: nothing wrote to it during the copy"),
    PAUSED("consistent as after a crash: its pods were paused"),
    HOOKS("as consistent as its pods' hooks make it"),
    LIVE("NOT consistent: it changed during the copy");

    private final String description;

    Consistency(String description) {
      this.description = description;
    }

    public String description() {
      return description;
    }
  }

  /**
   * A volume's files, in a snapshot of its node's repository.
   *
   * @param claim its PVC as NAMESPACE/NAME, or its PV's name if it has none
   * @param backup the backup that made the copy; an earlier one if this one could not
   */
  public record VolumeCopy(
      String handle,
      String claim,
      String node,
      String snapshot,
      String backup,
      Consistency consistency,
      Details details) {

    /** Release 1.0.0 wrote no details. */
    public VolumeCopy {
      Stream.of(handle, snapshot, consistency).forEach(Objects::requireNonNull);
      details = Objects.requireNonNullElse(details, Details.ofSize(0, 0));
    }

    /** Returns whether it is consistent, or else all that its pods and the settings ask for. */
    public boolean isGood() {
      return consistency != Consistency.LIVE || details.isAccepted();
    }

    public Instant time() {
      return details.time() == 0 ? BackupIds.time(backup) : Instant.ofEpochSecond(details.time());
    }

    VolumeCopy withClaim(String newClaim) {
      return new VolumeCopy(handle, newClaim, node, snapshot, backup, consistency, details);
    }

    boolean isSameAs(VolumeCopy other) {
      return handle.equals(other.handle) && snapshot.equals(other.snapshot);
    }

    public String describe(Manifest in) {
      String origin = backup.equals(in.id()) ? "" : " from the earlier backup " + backup;
      return subject() + origin + ", " + consistency.description();
    }

    /** Returns its PVC, with the path that the PVC stands for. */
    String subject() {
      return details.hostPath().isEmpty()
          ? claim
          : "%s (the bind mount %s)".formatted(claim, ErrorText.oneLine(details.hostPath()));
    }
  }

  /**
   * More about a copy.
   *
   * @param time when its backup began, in Unix time; unlike an ID, it follows a clock that was set
   *     back
   * @param bytes the size of its files
   * @param capacity the size of its PV, such as {@code 1Gi}
   * @param isAccepted whether it was saved without an error
   * @param isEphemeral whether its PVC belongs to a pod, and is meant to be deleted with it
   * @param entries the number of its files and directories; 0 before release 2.0
   * @param hostPath the node's file or directory that was copied for the PVC; empty for none
   */
  public record Details(
      long time,
      long bytes,
      String capacity,
      boolean isAccepted,
      boolean isEphemeral,
      long entries,
      String hostPath) {
    public Details {
      hostPath = Objects.requireNonNullElse(hostPath, "");
    }

    static Details ofSize(long bytes, long entries) {
      return new Details(0, bytes, "", false, false, entries, "");
    }
  }

  /**
   * A host's spec, node settings, files and images, in a snapshot of its first node's repository.
   */
  public record HostCopy(String node, String snapshot) {}

  /** Returns the volumes' copies, and then the retained ones. */
  public Stream<VolumeCopy> allCopies() {
    return Stream.concat(volumes.stream(), retained.stream());
  }

  /** Returns the snapshots of a node's repository that this backup needs. */
  List<String> snapshotsOf(String node) {
    return Stream.concat(
            hosts.stream().filter(host -> host.node().equals(node)).map(HostCopy::snapshot),
            allCopies().filter(copy -> copy.node().equals(node)).map(VolumeCopy::snapshot))
        .distinct()
        .toList();
  }

  /** Returns the nodes that a restore of the cluster has data for. */
  public List<String> nodes() {
    return Stream.concat(hosts.stream().map(HostCopy::node), volumes.stream().map(VolumeCopy::node))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the nodes whose repositories this backup needs. */
  Set<String> repositories() {
    return passwords.keySet();
  }

  @Override
  public String toString() {
    return "Manifest[" + id + "]";
  }
}
