package kontiki.orchestrator.api.defaults;

import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.ImageName;

/** The grammar of container image references (distribution/reference). Stateless. */
final class ImageReferences {
  private static final int NAME_MAX = 255;
  private static final String HOST_LABEL = "[a-zA-Z0-9]++(?:-++[a-zA-Z0-9]++)*+";
  private static final String REGISTRY =
      "(?:" + HOST_LABEL + "(?:\\." + HOST_LABEL + ")*+|\\[[a-fA-F0-9:]++])(?::[0-9]++)?";
  private static final String COMPONENT = "[a-z0-9]++(?:(?:__|[._]|-++)[a-z0-9]++)*+";
  private static final Pattern REPOSITORY =
      Pattern.compile("(?:" + REGISTRY + "/)?" + COMPONENT + "(?:/" + COMPONENT + ")*+");
  private static final Pattern TAG = Pattern.compile("\\w[\\w.-]{0,127}");
  private static final Pattern DIGEST =
      Pattern.compile("sha256:[a-f0-9]{64}|sha384:[a-f0-9]{96}|sha512:[a-f0-9]{128}");
  private static final Pattern IMAGE_ID = Pattern.compile("[a-f0-9]{64}");

  private ImageReferences() {}

  /** Returns whether the text is a valid reference. An image ID is not one. */
  static boolean isValid(String text) {
    ImageName name = ImageName.parse(text);
    return name.repository().length() <= NAME_MAX
        && REPOSITORY.matcher(name.repository()).matches()
        && (name.tag() == null || TAG.matcher(name.tag()).matches())
        && (name.digest() == null || DIGEST.matcher(name.digest()).matches())
        && !IMAGE_ID.matcher(text).matches();
  }
}
