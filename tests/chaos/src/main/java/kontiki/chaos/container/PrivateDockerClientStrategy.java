package kontiki.chaos.container;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import org.testcontainers.dockerclient.DockerClientProviderStrategy;
import org.testcontainers.dockerclient.TransportConfig;

/**
 * Points Testcontainers at this process's {@link PrivateDockerDaemon}. Loaded by {@link
 * java.util.ServiceLoader}.
 */
public final class PrivateDockerClientStrategy extends DockerClientProviderStrategy {
  /** Higher than every strategy that looks for another daemon. */
  private static final int PRIORITY = 1000;

  /** Called by {@link java.util.ServiceLoader}. */
  public PrivateDockerClientStrategy() {}

  @Override
  protected int getPriority() {
    return PRIORITY;
  }

  /** Returns false, because a persisted strategy would affect the user's other programs. */
  @Override
  protected boolean isPersistable() {
    return false;
  }

  @Override
  public TransportConfig getTransportConfig() {
    try {
      return TransportConfig.builder()
          .dockerHost(URI.create("unix://" + PrivateDockerDaemon.getOrStart().socket()))
          .build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Testcontainers would query the default network, which this daemon does not have. */
  @Override
  public String getDockerHostIpAddress() {
    return "127.0.0.1";
  }

  @Override
  public String getDescription() {
    return "the private Docker daemon of this process";
  }
}
