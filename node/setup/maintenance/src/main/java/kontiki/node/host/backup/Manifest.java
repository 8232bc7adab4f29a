package kontiki.node.host.backup;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The contents of a whole backup. It is stored last, with the control plane, so a backup that has a
 * manifest is complete.
 *
 * @param id the time at which the backup began, such as {@code 20260131-030000}, in UTC
 * @param passwords the passwords of the nodes' repositories, by node name
 * @param omitted what the backup leaves out by design
 * @param failures what it should have saved but could not
 */
public record Manifest(
    int format,
    String id,
    Map<String, String> passwords,
    List<HostCopy> hosts,
    List<VolumeCopy> volumes,
    List<String> omitted,
    List<String> failures) {
  static final int FORMAT = 1;
  static final String FILE = "manifest.json";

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
      Consistency consistency) {
    public String describe(Manifest in) {
      String origin = backup.equals(in.id()) ? "" : " from the earlier backup " + backup;
      return claim + origin + ", " + consistency.description();
    }
  }

  /**
   * A host's spec, node settings, files and images, in a snapshot of its first node's repository.
   */
  public record HostCopy(String node, String snapshot) {}

  /** Returns the snapshots of a node's repository that this backup needs. */
  List<String> snapshotsOf(String node) {
    return Stream.concat(
            hosts.stream().filter(host -> host.node().equals(node)).map(HostCopy::snapshot),
            volumes.stream().filter(copy -> copy.node().equals(node)).map(VolumeCopy::snapshot))
        .distinct()
        .toList();
  }

  public List<String> nodes() {
    return Stream.concat(hosts.stream().map(HostCopy::node), volumes.stream().map(VolumeCopy::node))
        .distinct()
        .sorted()
        .toList();
  }

  @Override
  public String toString() {
    return "Manifest[" + id + "]";
  }
}
