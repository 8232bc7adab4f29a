package kontiki.e2e;

import java.util.Comparator;
import java.util.Optional;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.kubectl.EverydayCommands;
import kontiki.e2e.kubectl.StreamCommands;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The everyday commands also work with an old kubectl: the one that the variable OLDEST_KUBECTL
 * names, or else the oldest program kubectl.1.N in the PATH.
 */
@Tag("long")
class OldestKubectlTest implements EverydayCommands, StreamCommands {
  private static final String PREFIX = "kubectl.1.";

  @RegisterExtension
  static final SharedCluster CLUSTER =
      SharedCluster.perJvm()
          .withKubectl(
              Optional.ofNullable(System.getenv("OLDEST_KUBECTL"))
                  .orElseGet(OldestKubectlTest::oldestInPath));

  private static String oldestInPath() {
    return LocalCommands.run("bash", "-c", "compgen -c")
        .output()
        .lines()
        .filter(name -> name.matches("kubectl\\.1\\.\\d+"))
        .min(Comparator.comparingInt(name -> Integer.parseInt(name.substring(PREFIX.length()))))
        .orElseThrow(() ->
            new AssertionError(
                "the PATH has no kubectl.1.N: set OLDEST_KUBECTL to an old kubectl"));
  }
}
