package kontiki.pki.transport;

import org.jspecify.annotations.Nullable;

/**
 * @deprecated use {@link ServerVerification}
 */
@Deprecated
public record ServerProof(@Nullable String name, @Nullable String authorities, boolean waived) {
  public ServerProof(@Nullable String name, @Nullable String cas) {
    this(name, cas, false);
  }

  public static ServerProof waived(String name) {
    return new ServerProof(name, null, true);
  }
}
