package kontiki.orchestrator.api.catalog;

/**
 * An API group and version.
 *
 * @param group the group name, empty for the core group
 */
public record GroupVersion(String group, String version) implements Comparable<GroupVersion> {
  /** Parses an apiVersion such as {@code apps/v1}, or {@code v1} for the core group. */
  public static GroupVersion parse(String apiVersion) {
    int slash = apiVersion.indexOf('/');
    return slash < 0
        ? new GroupVersion("", apiVersion)
        : new GroupVersion(apiVersion.substring(0, slash), apiVersion.substring(slash + 1));
  }

  /** Returns the apiVersion: {@code apps/v1}, or {@code v1} for the core group. */
  public String apiVersion() {
    return group.isEmpty() ? version : group + "/" + version;
  }

  /** Returns the URL prefix: {@code /apis/apps/v1}, or {@code /api/v1} for the core group. */
  public String path() {
    return (group.isEmpty() ? "/api/" : "/apis/") + apiVersion();
  }

  @Override
  public int compareTo(GroupVersion other) {
    int groups = group.compareTo(other.group);
    return groups != 0 ? groups : version.compareTo(other.version);
  }

  @Override
  public String toString() {
    return apiVersion();
  }
}
