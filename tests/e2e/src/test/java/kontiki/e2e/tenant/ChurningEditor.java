package kontiki.e2e.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import kontiki.e2e.fixture.ApiProxy;

/** A user with the role edit, who rewrites a large object as fast as the API server responds. */
public final class ChurningEditor {
  /** Just below the limit of a ConfigMap in Base64, and too random to compress well. */
  private static final int RANDOM_BYTES = 750_000;

  /** The default with a datastore quota of 2 GiB. A small heap lowers it. */
  private static final long BYTES_PER_SECOND = 1 << 20;

  private static final int BURST_SECONDS = 80;

  /** On a busy host, the writes can be too slow to be throttled. */
  private static final Duration MAX_DURATION = Duration.ofSeconds(30);

  private static final int REFUSALS = 50;

  private final ApiProxy api;
  private final Random random;
  private final String object;
  private final String lease;

  /** Creates the object, and a Lease as for leader election. */
  public ChurningEditor(ApiProxy api, String namespace, long seed) {
    this.api = api;
    this.random = new Random(seed);
    String objects = "/api/v1/namespaces/" + namespace + "/configmaps";
    String leases = "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases";
    object = objects + "/churn";
    lease = leases + "/leader";
    api.send("POST", objects, "{\"metadata\": {\"name\": \"churn\"}}").json();
    api.send("POST", leases, "{\"metadata\": {\"name\": \"leader\"}}").json();
    rewrite().json();
  }

  /** Rewrites the object until it has been throttled many times, and ignores Retry-After. */
  public void churn() {
    long startNanos = System.nanoTime();
    Duration elapsed = Duration.ZERO;
    long acceptedBytes = 0;
    for (int refusals = 0; refusals < REFUSALS && elapsed.compareTo(MAX_DURATION) < 0; ) {
      ApiProxy.Response response = rewrite();
      elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      if (response.code() == 429) {
        refusals++;
      } else {
        acceptedBytes += response.json().at("/data/a").asString().length();
      }
    }
    assertThat(acceptedBytes)
        .as("bytes that were not throttled in %s", elapsed)
        .isLessThan(BYTES_PER_SECOND * (BURST_SECONDS + elapsed.toSeconds() + 1));
    String holder = "%08x".formatted(random.nextInt());
    api.send("PATCH", lease, "{\"spec\": {\"holderIdentity\": \"" + holder + "\"}}").json();
  }

  private ApiProxy.Response rewrite() {
    byte[] bytes = new byte[RANDOM_BYTES];
    random.nextBytes(bytes);
    String text = Base64.getEncoder().encodeToString(bytes);
    return api.send("PATCH", object, "{\"data\": {\"a\": \"" + text + "\"}}");
  }
}
