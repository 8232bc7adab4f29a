package kontiki.pki.transport;

import java.nio.file.Path;

/**
 * The former name of {@link SystemdNotifier}.
 *
 * @deprecated use {@link SystemdNotifier}
 */
@Deprecated
public final class ServiceNotice {
  public static final String VARIABLE = SystemdNotifier.VARIABLE;

  private ServiceNotice() {}

  public static void ready(Path socket) {
    SystemdNotifier.notifyReady(socket);
  }
}
