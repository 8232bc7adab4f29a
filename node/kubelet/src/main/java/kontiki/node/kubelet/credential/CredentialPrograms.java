package kontiki.node.kubelet.credential;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.kubelet.pod.ImagePulls;
import kontiki.node.kubelet.pod.RegistryName;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.yaml.Yaml;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets registry credentials from credential provider plugins. Calls to a plugin are serialized, and
 * each response is cached for the duration that it specifies. Thread-safe; blocks for up to {@link
 * #PATIENCE} while a plugin runs.
 */
public final class CredentialPrograms implements ImagePulls.Credentials {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int MAX_ANSWER_BYTES = 1 << 20;
  private static final String GLOBAL = "";
  private static final Logger LOG = LoggerFactory.getLogger(CredentialPrograms.class);

  private final List<Program> programs;
  private final Path directory;
  private final InstantSource clock;

  /**
   * The locations of the plugin configuration and the plugin binaries.
   *
   * @param file a CredentialProviderConfig
   */
  public record Place(Path file, Path directory) {}

  private record Entry(RegistryName registry, AuthConfig auth) {}

  private record Answer(List<Entry> entries, Instant until) {}

  /** A provider and its cached responses, by cache key. Guarded by itself. */
  private record Program(Provider provider, Map<String, Answer> answers) {}

  private CredentialPrograms(List<Provider> providers, Path directory, InstantSource clock) {
    this.programs =
        providers.stream().map(each -> new Program(each, new LinkedHashMap<>())).toList();
    this.directory = directory;
    this.clock = clock;
  }

  /**
   * Loads the plugin configuration.
   *
   * @throws IOException if the configuration is invalid or a plugin binary is missing
   */
  public static CredentialPrograms open(Place place, InstantSource clock) throws IOException {
    List<Provider> providers;
    try {
      providers =
          Provider.all(
              Yaml.parseObject(
                  Files.readAllBytes(place.file()), JsonLimits.REQUEST, duplicate -> {}));
    } catch (TreeSyntaxException | IllegalArgumentException wrong) {
      throw new IOException(place.file() + ": " + wrong.getMessage(), wrong);
    }
    for (Provider provider : providers) {
      Path program = place.directory().resolve(provider.name());
      if (!Files.isExecutable(program)) {
        throw new IOException(
            "plugin binary "
                + program
                + " listed in "
                + place.file()
                + " is missing or not executable");
      }
    }
    return new CredentialPrograms(providers, place.directory(), clock);
  }

  @Override
  public List<AuthConfig> of(Pod pod, String image) {
    String repository = ImagePulls.repository(image);
    RegistryName wanted = RegistryName.of(repository);
    List<Entry> entries = new ArrayList<>();
    for (Program program : programs) {
      if (program.provider.isFor(wanted)) {
        try {
          entries.addAll(entries(program, image, repository));
        } catch (IOException | IllegalArgumentException failure) {
          LOG.warn(
              "plugin={} image={} event=no-credentials error={}",
              program.provider.name(),
              image,
              failure.toString());
        }
      }
    }
    return entries.stream()
        .filter(entry -> entry.registry.covers(wanted))
        .sorted(Comparator.comparing(Entry::registry))
        .map(Entry::auth)
        .toList();
  }

  private List<Entry> entries(Program program, String image, String repository) throws IOException {
    String registry = repository.replaceFirst("/.*", "");
    Instant now = clock.instant();
    synchronized (program) {
      program.answers.values().removeIf(answer -> !now.isBefore(answer.until));
      for (String key : List.of(image, registry, GLOBAL)) {
        Answer known = program.answers.get(key);
        if (known != null) {
          return known.entries;
        }
      }
      JsonObject answer = ask(program.provider, image);
      List<Entry> entries = read(answer);
      Duration kept = kept(answer, program.provider);
      String key =
          switch (answer.string("cacheKeyType", "")) {
            case "Image" -> image;
            case "Registry" -> registry;
            case "Global" -> GLOBAL;
            default ->
                throw new IllegalArgumentException(
                    "unknown cacheKeyType \"" + answer.string("cacheKeyType", "") + "\"");
          };
      if (kept.isPositive()) {
        program.answers.put(key, new Answer(entries, now.plus(kept)));
      }
      return entries;
    }
  }

  private static Duration kept(JsonObject answer, Provider provider) {
    String text = answer.string("cacheDuration");
    Long nanos = text == null ? null : GoDuration.parse(text);
    return nanos == null ? provider.kept() : Duration.ofNanos(nanos);
  }

  private static List<Entry> read(JsonObject answer) {
    List<Entry> entries = new ArrayList<>();
    JsonObject auth = answer.ensureObject("auth");
    for (String registry : auth.keys()) {
      JsonObject one = auth.ensureObject(registry);
      entries.add(
          new Entry(
              RegistryName.of(registry),
              AuthConfig.newBuilder()
                  .setUsername(one.string("username", ""))
                  .setPassword(one.string("password", ""))
                  .build()));
    }
    return entries;
  }

  /** Runs the plugin, writing the request to its stdin and reading the response from its stdout. */
  private JsonObject ask(Provider provider, String image) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(directory.resolve(provider.name()).toString());
    command.addAll(provider.arguments());
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().putAll(provider.variables());
    Process process = builder.start();
    FutureTask<byte[]> out = new FutureTask<>(() -> answer(process.getInputStream()));
    Thread.ofVirtual().name("credentials-" + provider.name()).start(out);
    try {
      try (OutputStream in = process.getOutputStream()) {
        in.write(
            Json.write(
                JsonObject.of(
                    "kind",
                    "CredentialProviderRequest",
                    "apiVersion",
                    provider.apiVersion(),
                    "image",
                    image)));
      } catch (IOException unread) {
        // A plugin may respond without reading the request.
        LOG.debug("plugin={} event=request-not-read", provider.name(), unread);
      }
      byte[] text = out.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
      int code = process.waitFor(PATIENCE) ? process.exitValue() : -1;
      if (code != 0) {
        throw new IOException("plugin exited with code " + code);
      }
      return checked(text, provider);
    } catch (TimeoutException slow) {
      throw new IOException("plugin did not respond within " + PATIENCE.toSeconds() + " s", slow);
    } catch (ExecutionException broken) {
      throw new IOException("cannot read the plugin response: " + broken.getCause(), broken);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    } finally {
      process.destroyForcibly();
    }
  }

  private static byte[] answer(InputStream from) throws IOException {
    byte[] text = from.readNBytes(MAX_ANSWER_BYTES + 1);
    if (text.length > MAX_ANSWER_BYTES) {
      throw new IOException("response is larger than " + MAX_ANSWER_BYTES + " bytes");
    }
    return text;
  }

  private static JsonObject checked(byte[] text, Provider provider) {
    JsonObject answer;
    try {
      answer = Json.parseObject(new String(text, StandardCharsets.UTF_8));
    } catch (TreeSyntaxException broken) {
      throw new IllegalArgumentException(
          "plugin response is not valid JSON: " + broken.getMessage(), broken);
    }
    if (!answer.string("kind", "").equals("CredentialProviderResponse")
        || !answer.string("apiVersion", "").equals(provider.apiVersion())) {
      throw new IllegalArgumentException(
          "plugin response is not a CredentialProviderResponse of " + provider.apiVersion());
    }
    return answer;
  }
}
