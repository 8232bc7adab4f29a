package kontiki.e2e.compose;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.DebianImage;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The cluster of a test class and its nested classes. Its nodes kn1 and kn2 have the image
 * kontiki/compose-test, with nginx, PHP, PostgreSQL and Redis. Register it in a static field.
 */
public final class ComposeCluster
    implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private static final DebianImage IMAGE =
      new DebianImage(
          "docker.io/kontiki/compose-test:latest",
          "",
          List.of("postgresql-15", "php-cli", "php-pgsql", "nginx", "redis-server"));

  private final Testbed testbed = new Testbed(NamespaceHost::new);
  private Optional<ExtensionContext> failedTest = Optional.empty();
  private Host host;
  private Cluster cluster;

  Host host() {
    return host;
  }

  Cluster cluster() {
    return cluster;
  }

  Path imageArchive() {
    return Path.of(IMAGE.archive());
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    if (isNested(context)) {
      return;
    }
    testbed.beforeEach(context);
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=2");
    host.kontiki("image load", imageArchive().toString()).succeeds();
    testbed.step("the nodes have the image");
  }

  @Override
  public void afterEach(ExtensionContext context) {
    boolean failed = context.getExecutionException().isPresent();
    testbed.step(context.getRequiredTestMethod().getName() + (failed ? " failed" : ""));
    if (failed) {
      failedTest = Optional.of(context);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (isNested(context)) {
      return;
    }
    try {
      if (context.getExecutionException().isEmpty()) {
        cluster.down();
      }
    } finally {
      testbed.afterEach(failedTest.orElse(context)); // It keeps the logs of a failed test.
    }
  }

  private static boolean isNested(ExtensionContext context) {
    return !context.getEnclosingTestClasses().isEmpty();
  }
}
