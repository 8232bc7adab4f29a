package kontiki.node.kubelet.image;

import java.util.regex.Pattern;

/** Validates and normalizes image references (OCI distribution spec, "Pulling manifests"). */
public final class ImageNames {
  /** Exceeds the length of any valid reference. Longer names are rejected without matching. */
  private static final int MAX_LENGTH = 1024;

  private static final String DEFAULT_REGISTRY = "docker.io";
  private static final String LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
  private static final String HOST =
      "(?:%s(?:\\.%s)*|\\[[a-fA-F0-9:]+])(?::[0-9]+)?".formatted(LABEL, LABEL);
  private static final String PART = "[a-z0-9]+(?:(?:\\.|__?|-+)[a-z0-9]+)*";
  private static final String TAG = "[\\w][\\w.-]{0,127}";
  private static final String DIGEST =
      "[a-zA-Z][a-zA-Z0-9]*(?:[-_+.][a-zA-Z0-9]+)*:[0-9a-fA-F]{32,}";
  private static final Pattern NAME =
      Pattern.compile(
          "(?:%s/)?%s(?:/%s)*(?::%s)?(?:@%s)?".formatted(HOST, PART, PART, TAG, DIGEST));

  private ImageNames() {}

  /** Returns whether the name is a valid image reference. */
  public static boolean isValid(String name) {
    return name.length() <= MAX_LENGTH && NAME.matcher(name).matches();
  }

  /** Returns the name with an explicit registry and, unless it has a digest, an explicit tag. */
  public static String normalized(String image) {
    String version = image.substring(withoutVersion(image).length());
    return repository(image) + (version.isEmpty() ? ":latest" : version);
  }

  /** Returns the repository with its registry, as the distribution/reference library does. */
  public static String repository(String image) {
    String name = withoutVersion(image);
    int slash = name.indexOf('/');
    String first = slash < 0 ? "" : name.substring(0, slash);
    boolean isHost = first.equals("localhost") || first.matches(".*[.:A-Z].*");
    if (isHost && !first.equals(DEFAULT_REGISTRY) && !first.equals("index." + DEFAULT_REGISTRY)) {
      return name;
    }
    String path = isHost ? name.substring(slash + 1) : name;
    return DEFAULT_REGISTRY + (path.contains("/") ? "/" : "/library/") + path;
  }

  private static String withoutVersion(String image) {
    String name = image.split("@", 2)[0];
    int tag = name.indexOf(':', name.lastIndexOf('/') + 1);
    return tag < 0 ? name : name.substring(0, tag);
  }
}
