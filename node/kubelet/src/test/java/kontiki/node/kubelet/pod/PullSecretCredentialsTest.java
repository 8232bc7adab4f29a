package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.node.kubelet.settings.ImagePullSettings;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class PullSecretCredentialsTest {
  private static final String IMAGE = "registry.example/team/app:1";

  private final InstantSource clock = InstantSource.system();
  private final MemoryApi api = new MemoryApi(clock, new Random(1));
  private final ApiClient client = new ApiClient(api);
  private final List<String> events = new ArrayList<>();
  @TempDir private Path directory;

  private PullSecretCredentials secrets() {
    return new PullSecretCredentials(
        new KubeletApiObjectCache(
            client,
            Informer.of(client.resource(Service.class)),
            new PodCheckpointStore(directory, new NoOpMounts()),
            clock),
        (pod, container, kind, reason, message) -> events.add(reason + ": " + message));
  }

  /** A character outside ASCII becomes invalid UTF-8. */
  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private void create(String name, String key, String json) {
    client
        .resource(Secret.class)
        .inNamespace("default")
        .create(
            new SecretBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .addToData(key, base64(json))
                .build());
  }

  private static Pod naming(String... secrets) {
    return new PodBuilder()
        .withNewMetadata()
        .withNamespace("default")
        .withName("a")
        .withUid("u")
        .endMetadata()
        .withNewSpec()
        .withImagePullSecrets(Stream.of(secrets).map(LocalObjectReference::new).toList())
        .endSpec()
        .build();
  }

  @Test
  void readsBothFormatsMostSpecificFirstAndSkipsInvalid() {
    create(
        "new",
        ".dockerconfigjson",
        """
        {"auths": {"*.example": {"username": "any", "password": "1"},
          "other.example": {"username": "other", "password": "2"},
          "registry.example/team": {"username": "team", "password": "3"}}}
        """);
    create(
        "old",
        ".dockercfg",
        "{\"https://registry.example/v1/\": {\"auth\": \"%s\"}}".formatted(base64("old:a:b")));
    create("broken", ".dockerconfigjson", "{");

    assertThat(secrets().of(naming("absent", "broken", "old", "new"), IMAGE))
        .extracting(auth -> auth.getUsername() + " " + auth.getPassword())
        .containsExactly("team 3", "old a:b", "any 1");
    assertThat(secrets().of(naming(), IMAGE)).isEmpty();
  }

  /** Go's decoders, which Kubernetes uses, read the same login from each of these. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'auths': {'registry.example': {'auth': 'dTpw\\ncA==\\n'}}}",
        "{'auths': {'registry.example': {'auth': 'dTpw\\r\\ncA=\\r\\n='}}}",
        "{'auths': {'registry.example': {'Auth': 'dTpwcA'}}}",
        "{'AUTHS': {'registry.example': {'UserName': 'u', 'PASSWORD': 'pp'}}}",
        "{'auths': {'registry.example': {'auth': 'dTpwcA=='}}, 'Auths': {'other.example': {}}}",
        "{'auths': {'registry.example': {'username': 'x', 'Username': 'u', 'password': 'pp',"
            + " 'Password': null}}}",
        "{'auths': {'registry.example': {'auth': 'dTpwcA==', 'email': 'ü'}}}"
      })
  void acceptsWhatKubernetesAccepts(String json) {
    create("login", ".dockerconfigjson", json.replace('\'', '"'));
    assertThat(secrets().of(naming("login"), IMAGE))
        .extracting(auth -> auth.getUsername() + " " + auth.getPassword())
        .containsExactly("u pp");
    assertThat(events).isEmpty();
  }

  @Test
  void retriesFailedPullWhenSecretCannotBeFetched() throws InterruptedException {
    api.faults((method, path) -> MemoryApi.Fault.SERVER_ERROR);
    SteppingClock time = new SteppingClock();
    ImagePullManager pulls =
        new ImagePullManager(
            new FakeRuntime(time),
            (pod, container, kind, reason, message) -> {},
            secrets(),
            time,
            ImagePullSettings.DEFAULT,
            ImagePullRecordsTest.unused());
    Container container = FakeNode.container().withImage(IMAGE).build();
    Semaphore ended = new Semaphore(0);
    Supplier<ImagePullManager.State> ask =
        () -> pulls.ensure(naming("new"), container, 0, ended::release);

    assertThat(ask.get()).isInstanceOf(ImagePullManager.State.Pulling.class);
    ended.acquire();
    assertThat(ask.get()).isInstanceOf(ImagePullManager.State.Absent.class);

    time.advance(Duration.ofMinutes(1));
    assertThat(pulls.nextRetryTime("u"))
        .as("a retry time in the past would cause a busy loop")
        .isAfter(time.instant());
    assertThat(ask.get()).isInstanceOf(ImagePullManager.State.Pulling.class);
    ended.acquire();
  }

  @Test
  void eventListsMissingOrUnreadableSecrets() {
    create("there", ".dockercfg", "{}");
    assertThat(secrets().of(naming("there"), IMAGE)).isEmpty();
    assertThat(events).isEmpty();
    assertThat(secrets().of(naming("gone", "there", "lost"), IMAGE)).isEmpty();
    api.faults((method, path) -> MemoryApi.Fault.FORBIDDEN);
    assertThat(secrets().of(naming("hidden"), IMAGE)).isEmpty();
    assertThat(events)
        .hasSize(2)
        .allMatch(one -> one.startsWith("FailedToRetrieveImagePullSecret"));
    assertThat(events.getFirst()).contains("(gone, lost)");
    assertThat(events.getLast()).contains("(hidden)");
  }

  /** CVE-2020-8564: the parser's error put a malformed configuration into the log. */
  @Test
  void malformedSecretIsNamedButNeverQuoted() {
    create("unquoted", ".dockerconfigjson", "{\"auths\": hunter2}");
    create("null", ".dockerconfigjson", "null");
    create(
        "large",
        ".dockercfg",
        "{\"hunter2\":\"" + "x".repeat(PullSecretCredentials.MAX_CONFIG_BYTES) + "\"}");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(PullSecretCredentials.class);
    logger.addAppender(log);
    try {
      assertThat(secrets().of(naming("unquoted", "null", "large"), IMAGE)).isEmpty();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .noneMatch(line ->
            line.getThrowableProxy() != null || line.getFormattedMessage().contains("hunter2"));
    assertThat(events)
        .hasSize(3)
        .allMatch(one -> one.contains("is ignored") && !one.contains("hunter2"));
  }

  @Test
  void registryPatternIsNotTreatedAsRegex() {
    create(
        "odd",
        ".dockercfg",
        """
        {"\\\\E(": {"username": "unbalanced"}, "\\\\E.+\\\\Q": {"username": "any"},
          "%sb.example": {"username": "slow"}, "a*a*.ex*e": {"username": "glob"}}
        """
            .formatted("*a".repeat(30)));

    assertThat(secrets().of(naming("odd"), "a".repeat(60) + ".example/app"))
        .extracting(auth -> auth.getUsername())
        .containsExactly("glob");
  }

  @Test
  void limitsSecretsReadAndCredentialsTried() {
    String[] names =
        IntStream.rangeClosed(0, PullSecretCredentials.MAX_SECRETS)
            .mapToObj(i -> "s" + i)
            .toArray(String[]::new);
    for (String name : names) {
      create(name, ".dockercfg", "{\"registry.example\": {\"username\": \"" + name + "\"}}");
    }

    assertThat(secrets().of(naming(names), IMAGE)).hasSize(PullSecretCredentials.MAX_CREDENTIALS);
    assertThat(events)
        .anyMatch(one -> one.contains("first 64 imagePullSecrets"))
        .anyMatch(one -> one.contains("first 16 credentials"));
  }
}
