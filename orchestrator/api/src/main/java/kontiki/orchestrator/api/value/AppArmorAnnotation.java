package kontiki.orchestrator.api.value;

import java.util.Optional;

/**
 * A container's AppArmor profile from the legacy annotation that the {@code appArmorProfile} field
 * replaced.
 *
 * @param type the profile type, as in that field
 * @param localhostProfile empty unless the type is Localhost
 */
public record AppArmorAnnotation(String type, String localhostProfile) {
  /** The prefix of the annotation key, which the container name follows. */
  public static final String PREFIX = "container.apparmor.security.beta.kubernetes.io/";

  private static final String LOCALHOST = "localhost/";
  private static final int MAX_PROFILE_LENGTH = 4095;

  /** Parses the annotation value. Returns empty if it is not a valid profile. */
  public static Optional<AppArmorAnnotation> parse(String value) {
    if (value.startsWith(LOCALHOST)) {
      String name = value.substring(LOCALHOST.length());
      return name.isEmpty() || name.length() > MAX_PROFILE_LENGTH || !name.strip().equals(name)
          ? Optional.empty()
          : Optional.of(new AppArmorAnnotation("Localhost", name));
    }
    return switch (value) {
      case "runtime/default" -> Optional.of(new AppArmorAnnotation("RuntimeDefault", ""));
      case "unconfined" -> Optional.of(new AppArmorAnnotation("Unconfined", ""));
      default -> Optional.empty();
    };
  }
}
