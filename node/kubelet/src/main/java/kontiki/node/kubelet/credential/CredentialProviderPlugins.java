package kontiki.node.kubelet.credential;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import kontiki.base.limits.FairShare;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.MonotonicClock;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.kubelet.image.ImageNames;
import kontiki.node.kubelet.pod.ImagePullManager;
import kontiki.node.kubelet.pod.RegistryPattern;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings.PluginPaths;
import kontiki.node.kubelet.task.KeyedLock;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.tree.UnknownFields;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets registry credentials from credential provider plugins. Calls to a plugin are serialized, and
 * each response is cached for the duration that it specifies. Thread-safe; blocks for up to {@link
 * #EXEC_TIMEOUT} while a plugin runs.
 */
public final class CredentialProviderPlugins implements ImagePullManager.Credentials {
  private static final Duration EXEC_TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_RESPONSE_BYTES = 1 << 20;
  private static final int MAX_CACHED_RESPONSES = 512;
  private static final String GLOBAL_CACHE_KEY = "";
  private static final Logger LOG = LoggerFactory.getLogger(CredentialProviderPlugins.class);

  private final List<Plugin> plugins;
  private final Path directory;
  private final InstantSource clock;
  private final ServiceAccounts accounts;

  /** Gets a pod's service account, and its token for an audience. Both may throw ApiException. */
  public record ServiceAccounts(
      Function<Pod, ObjectMeta> account, BiFunction<Pod, String, String> token) {
    public static ServiceAccounts of(ApiClient client, KubeletApiObjectLookup objects) {
      return new ServiceAccounts(
          pod ->
              client
                  .resource(ServiceAccount.class)
                  .inNamespace(pod.getMetadata().getNamespace())
                  .get(pod.getSpec().getServiceAccountName())
                  .getMetadata(),
          (pod, audience) -> objects.serviceAccountToken(pod, audience, null));
    }
  }

  private record Entry(RegistryPattern registry, AuthConfig auth) {}

  /** A response, charged to the namespace of the pod for which the plugin ran. */
  private record CacheEntry(List<Entry> entries, Instant expiresAt, String namespace) {}

  /** A provider, its cached responses by cache key, and a lock for each namespace. */
  private record Plugin(
      CredentialProviderSpec provider, Map<String, CacheEntry> cache, KeyedLock namespaces) {

    /** In a full cache, the namespace with the most responses loses the one that expires first. */
    synchronized void put(String key, CacheEntry response) {
      cache.put(key, response);
      if (cache.size() > MAX_CACHED_RESPONSES) {
        List<FairShare.Item<String>> items =
            cache.entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getValue().expiresAt))
                .map(each -> new FairShare.Item<>(each.getKey(), each.getValue().namespace, 1))
                .toList();
        FairShare.overBudget(items, MAX_CACHED_RESPONSES).forEach(cache::remove);
      }
    }
  }

  private CredentialProviderPlugins(
      List<CredentialProviderSpec> providers,
      Path directory,
      ServiceAccounts accounts,
      InstantSource clock) {
    this.plugins =
        providers.stream()
            .map(each -> new Plugin(each, new ConcurrentHashMap<>(), new KeyedLock()))
            .toList();
    this.directory = directory;
    this.clock = MonotonicClock.of(clock);
    this.accounts = accounts;
  }

  /** Returns these credentials, followed by those of the configured plugins. */
  public static ImagePullManager.Credentials after(
      ImagePullManager.Credentials first,
      KubeletConfig config,
      ServiceAccounts accounts,
      InstantSource clock)
      throws IOException {
    Optional<PluginPaths> paths = config.settings().images().credentialProviders();
    return paths.isEmpty() ? first : first.and(open(paths.get(), accounts, clock));
  }

  /** Returns the unknown fields of a valid configuration. */
  public static List<String> unknownFields(KubeletConfig config) throws IOException {
    Path file =
        config.settings().images().credentialProviders().map(PluginPaths::file).orElse(null);
    return file == null
        ? List.of()
        : UnknownFields.problems(
            file.toString(),
            Yaml.parseObject(Files.readAllBytes(file), JsonLimits.REQUEST, _ -> {}),
            "providers name matchImages defaultCacheDuration args env value tokenAttributes"
                + " cacheType serviceAccountTokenAudience requireServiceAccount"
                + " requiredServiceAccountAnnotationKeys optionalServiceAccountAnnotationKeys");
  }

  /** Loads the configuration, or throws IOException if it is invalid or a binary is missing. */
  public static CredentialProviderPlugins open(
      PluginPaths paths, ServiceAccounts accounts, InstantSource clock) throws IOException {
    List<CredentialProviderSpec> providers;
    try {
      providers =
          CredentialProviderSpec.parseAll(
              Yaml.parseObject(
                  Files.readAllBytes(paths.file()), JsonLimits.REQUEST, duplicate -> {}));
    } catch (TreeSyntaxException | IllegalArgumentException invalid) {
      throw new IOException(paths.file() + ": " + invalid.getMessage(), invalid);
    }
    for (CredentialProviderSpec provider : providers) {
      Path plugin = paths.directory().resolve(provider.name());
      if (!Files.isExecutable(plugin)) {
        throw new IOException(
            "plugin binary "
                + plugin
                + " listed in "
                + paths.file()
                + " is missing or not executable");
      }
    }
    return new CredentialProviderPlugins(providers, paths.directory(), accounts, clock);
  }

  @Override
  public List<AuthConfig> of(Pod pod, String image) {
    String repository = ImageNames.repository(image);
    RegistryPattern wanted = RegistryPattern.of(repository);
    List<Entry> entries = new ArrayList<>();
    for (Plugin plugin : plugins) {
      if (plugin.provider.matches(wanted)) {
        try {
          Optional<TokenAttributes> tokens = plugin.provider.tokens();
          Optional<TokenAttributes.Identity> identity =
              tokens.isEmpty()
                  ? Optional.of(TokenAttributes.Identity.NODE)
                  : tokens.get().identity(pod, accounts);
          if (identity.isPresent()) {
            entries.addAll(entries(plugin, pod, image, repository, identity.get()));
          }
        } catch (ApiException | IOException | IllegalArgumentException failure) {
          LOG.warn(
              "plugin={} image={} event=no-credentials error={}",
              plugin.provider.name(),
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

  private List<Entry> entries(
      Plugin plugin, Pod pod, String image, String repository, TokenAttributes.Identity identity)
      throws IOException {
    String registry = repository.replaceFirst("/.*", "");
    // A tenant's token and annotations can make a call slow, which must not delay other tenants.
    String namespace = identity.cacheScope().isEmpty() ? "" : pod.getMetadata().getNamespace();
    try (var _ = plugin.namespaces.lock(namespace)) {
      Instant now = clock.instant();
      plugin.cache.values().removeIf(response -> !now.isBefore(response.expiresAt));
      for (String key : List.of(image, registry, GLOBAL_CACHE_KEY)) {
        CacheEntry cached = plugin.cache.get(identity.cacheScope() + key);
        if (cached != null) {
          return cached.entries;
        }
      }
      JsonObject response =
          execPlugin(plugin.provider, identity.requestFields().deepCopy().put("image", image));
      List<Entry> entries = parseAuth(response);
      String token = identity.requestFields().string("serviceAccountToken");
      if (plugin.provider.tokens().filter(one -> !one.cacheByToken()).isPresent()
          && entries.stream().anyMatch(entry -> entry.auth.getPassword().equals(token))) {
        throw new IOException(
            "the plugin returned the pod's token as a password: set cacheType to Token");
      }
      Duration cacheDuration = cacheDuration(response, plugin.provider);
      String key =
          switch (response.string("cacheKeyType", "")) {
            case "Image" -> image;
            case "Registry" -> registry;
            case "Global" -> GLOBAL_CACHE_KEY;
            default ->
                throw new IllegalArgumentException(
                    "unknown cacheKeyType \"" + response.string("cacheKeyType", "") + "\"");
          };
      if (cacheDuration.isPositive()) {
        plugin.put(
            identity.cacheScope() + key,
            new CacheEntry(entries, now.plus(cacheDuration), pod.getMetadata().getNamespace()));
      }
      return entries;
    }
  }

  private static Duration cacheDuration(JsonObject response, CredentialProviderSpec provider) {
    String text = response.string("cacheDuration");
    Long nanos = text == null ? null : GoDuration.parse(text);
    return nanos == null ? provider.defaultCacheDuration() : Duration.ofNanos(nanos);
  }

  private static List<Entry> parseAuth(JsonObject response) {
    List<Entry> entries = new ArrayList<>();
    JsonObject auth = response.ensureObject("auth");
    for (String registry : auth.keys()) {
      JsonObject one = auth.ensureObject(registry);
      entries.add(
          new Entry(
              RegistryPattern.of(registry),
              AuthConfig.newBuilder()
                  .setUsername(one.string("username", ""))
                  .setPassword(one.string("password", ""))
                  .build()));
    }
    return entries;
  }

  /** Runs the plugin, writing the request to its stdin and reading the response from its stdout. */
  private JsonObject execPlugin(CredentialProviderSpec provider, JsonObject request)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(directory.resolve(provider.name()).toString());
    command.addAll(provider.arguments());
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().putAll(provider.env());
    request.put("kind", "CredentialProviderRequest").put("apiVersion", provider.apiVersion());
    CommandRunner.Result result =
        CommandRunner.tryRun(builder, Json.writeText(request), EXEC_TIMEOUT);
    byte[] response = result.output().getBytes(StandardCharsets.UTF_8);
    if (!result.isSuccess()) {
      throw new IOException("plugin exited with code " + result.exitCode());
    } else if (response.length > MAX_RESPONSE_BYTES) {
      throw new IOException("response is larger than " + MAX_RESPONSE_BYTES + " bytes");
    }
    return parseResponse(response, provider);
  }

  private static JsonObject parseResponse(byte[] text, CredentialProviderSpec provider) {
    JsonObject response;
    try {
      response = Json.parseObject(new String(text, StandardCharsets.UTF_8));
    } catch (TreeSyntaxException failure) {
      throw new IllegalArgumentException(
          "plugin response is not valid JSON: " + failure.getMessage(), failure);
    }
    if (!response.string("kind", "").equals("CredentialProviderResponse")
        || !response.string("apiVersion", "").equals(provider.apiVersion())) {
      throw new IllegalArgumentException(
          "plugin response is not a CredentialProviderResponse of " + provider.apiVersion());
    }
    return response;
  }
}
