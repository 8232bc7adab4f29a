package kontiki.kvstore.server;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import kontiki.base.cli.SkipSettingFlag;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.membership.MemberBootstrap;
import kontiki.pki.transport.SystemdNotifier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/**
 * Runs one member of the store with etcd's flags. Each flag can also be set as an {@code ETCD_*}
 * environment variable; the command line takes precedence. {@link EtcdFlags} lists the etcd flags
 * that are not options here.
 */
@Command(
    name = "etcd",
    description = "Run a datastore member, with etcd's flags. ETCD_NAME=m1 equals --name=m1.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    defaultValueProvider = EtcdCommand.EnvironmentDefaults.class,
    preprocessor = GoFlagSyntax.class,
    versionProvider = EtcdVersion.VersionProvider.class,
    footer = {
      "",
      "A single-member store on localhost, without TLS:",
      "  kontiki etcd",
      "  etcdctl put k v",
      "The same with mutual TLS:",
      "  kontiki etcd --name m1 --data-dir /var/lib/m1 \\",
      "    --listen-client-urls https://127.0.0.1:2379 --advertise-client-urls"
          + " https://127.0.0.1:2379 \\",
      "    --listen-peer-urls https://127.0.0.1:2380 --initial-cluster m1=https://127.0.0.1:2380"
          + " \\",
      "    --cert-file PKI/store-client/m1.crt --key-file PKI/store-client/m1.key \\",
      "    --trusted-ca-file PKI/store-client/ca.crt --client-cert-auth \\",
      "    --peer-cert-file PKI/store-peer/m1.crt --peer-key-file PKI/store-peer/m1.key \\",
      "    --peer-trusted-ca-file PKI/store-peer/ca.crt --peer-client-cert-auth",
      "Generate the certificates with: kontiki pki init",
      "Then: etcdctl --endpoints https://127.0.0.1:2379 --cacert ... --cert ... --key ... put k v"
    })
public final class EtcdCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdCommand.class);
  private static final Duration READY_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int POLLS_PER_WARNING = 30;

  @Mixin MemberOptions member = new MemberOptions();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Data directory. Default: NAME.etcd")
  @Nullable Path dataDirectory;

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "Directory for the Raft log, such as a dedicated disk. Default: in --data-dir")
  String walDirectory = "";

  @Option(
      names = "--config-file",
      paramLabel = "FILE",
      description =
          "etcd's YAML configuration file. If set, other flags and the environment are ignored.")
  @Nullable Path configFile;

  @Option(
      names = "--listen-client-urls",
      converter = CommaList.Converter.class,
      paramLabel = "URL,...",
      description = {
        "URLs to serve clients on; http:// is not encrypted. Default: http://localhost:2379, or",
        "https:// if a certificate is set."
      })
  @Nullable CommaList listenClient;

  @Option(
      names = "--listen-client-http-urls",
      converter = CommaList.Converter.class,
      paramLabel = "URL,...",
      description =
          "URLs for the JSON gateway and health; --listen-client-urls then serves only gRPC.")
  CommaList listenHttp = CommaList.EMPTY;

  @Option(
      names = "--listen-metrics-urls",
      converter = CommaList.Converter.class,
      paramLabel = "URL,...",
      description = "Additional URLs for metrics and health.")
  CommaList listenMetrics = CommaList.EMPTY;

  @Option(
      names = "--advertise-client-urls",
      converter = CommaList.Converter.class,
      paramLabel = "URL,...",
      description = "Client URLs to advertise. Default: the listen URLs.")
  @Nullable CommaList advertiseClient;

  @Option(
      names = "--listen-peer-urls",
      paramLabel = "URL,...",
      description = {
        "URLs to serve peers on; with http:// peers are not authenticated. Default:",
        "http://localhost:2380, or https:// if a certificate is set."
      })
  @Nullable String listenPeer;

  @Option(
      names = "--initial-cluster-state",
      paramLabel = "STATE",
      description = "new (default), or existing to join a running cluster.")
  String initialClusterState = "new";

  @Mixin MembershipOptions membership = new MembershipOptions();
  @Mixin EtcdTlsOptions certificates = new EtcdTlsOptions();

  @Option(
      names = "--peer-skip-client-san-verification",
      arity = "0..1",
      fallbackValue = "true",
      description = "Accept a peer that connects from an address that is not in its certificate.")
  @Nullable Boolean skipPeerSans;

  @Mixin SkipSettingFlag skipped = new SkipSettingFlag();
  @Mixin HttpAccessOptions http = new HttpAccessOptions();
  @Mixin DiscoveryOptions discovery = new DiscoveryOptions();
  @Mixin LogOptions log = new LogOptions();
  @Mixin RaftOptions raft = new RaftOptions();
  @Mixin EtcdLimitOptions limits = new EtcdLimitOptions();
  @Mixin AuthOptions auth = new AuthOptions();
  @Mixin CorruptionOptions corruption = new CorruptionOptions();
  @Mixin FeatureGateOptions features = new FeatureGateOptions();

  @Mixin FailpointOptions failpoints = new FailpointOptions();

  @Unmatched @Nullable List<String> unmatched;

  @Spec private CommandSpec spec = CommandSpec.create();

  private Map<String, String> environment = GoFlagSyntax.normalize(System.getenv());

  /** Why a setting that may restrict access cannot be enforced, by the setting's name. */
  private final Map<String, String> refused = new TreeMap<>();

  /** Supplies flag defaults from the {@code ETCD_*} environment variables. */
  static final class EnvironmentDefaults implements IDefaultValueProvider {
    private final Map<String, String> variables = GoFlagSyntax.normalize(System.getenv());

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
      return argument instanceof OptionSpec option && !option.usageHelp() && !option.versionHelp()
          ? variables.get(UnsupportedEtcdFlagChecker.environmentVariable(option.longestName()))
          : null;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    EtcdConfig config =
        config(settings ->
            ServiceLoader.load(EtcdLogSettings.Configurer.class)
                .forEach(logging -> logging.configure(settings)));
    failpoints.arm();
    AtomicReference<@Nullable Throwable> fault = new AtomicReference<>();
    CountDownLatch failed = new CountDownLatch(1);
    EtcdServer server =
        EtcdServer.start(
            config,
            InstantSource.system(),
            failure -> {
              fault.set(failure);
              failed.countDown();
            });
    Thread shutdownHook = Thread.ofPlatform().name("shutdown").unstarted(server::closeBeforeExit);
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    UpgradeSnapshot.standaloneFiles(config.storage().dataDirectory())
        .expireInBackground(
            InstantSource.system(), error -> LOG.warn("cannot delete an expired snapshot", error));
    boolean ready = false;
    for (long polls = 1;
        !ready && failed.getCount() > 0;
        polls++) { // The member may fail before it is ready.
      ready = server.awaitReady(READY_POLL_INTERVAL);
      if (!ready && polls % POLLS_PER_WARNING == 0) {
        LOG.warn(
            "waiting for quorum: a majority of members must be up and reach each other {}",
            server.lastLogEntry());
      }
    }
    String notifySocket = System.getenv(SystemdNotifier.VARIABLE);
    if (ready && notifySocket != null) {
      SystemdNotifier.notifyReady(Path.of(notifySocket));
    }
    failed.await();
    // The disk can no longer be trusted, so halt without a graceful shutdown.
    System.err.println(
        "error: the store cannot continue: " + EtcdFatalErrorMessages.describe(fault.get()));
    Runtime.getRuntime().halt(1);
    return 1;
  }

  /** Validates the flags, and throws a StartException that names the invalid one. */
  EtcdConfig config() {
    return config(_ -> {});
  }

  /** Configures the log first, so that the warnings about other flags have the requested format. */
  private EtcdConfig config(EtcdLogSettings.Configurer logging) {
    if (configFile != null) {
      return fromFile(configFile, logging);
    }
    logging.configure(log.settings());
    UnsupportedEtcdFlagChecker.check(unmatched == null ? List.of() : unmatched, environment)
        .forEach(warning -> LOG.warn("{}", warning));
    warnOfShadowedVariables();
    if (!initialClusterState.equals("new") && !initialClusterState.equals("existing")) {
      throw new EtcdMemberStartException(
          "--initial-cluster-state must be new or existing, not " + initialClusterState);
    }
    String peerUrl =
        listenPeer == null ? localhostUrl(certificates.encryptsPeers(), 2380) : listenPeer;
    List<String> clientUrls =
        listenClient == null
            ? List.of(localhostUrl(certificates.encryptsClients(), 2379))
            : listenClient.values();
    Path directory = dataDirectory == null ? Path.of(member.name + ".etcd") : dataDirectory;
    if (directory.toString().isEmpty()) {
      LOG.warn("--data-dir is empty, so the data is in the working directory; etcd uses NAME.etcd");
    }
    List<String> advertised = advertiseClient == null ? clientUrls : advertiseClient.values();
    advertised.forEach(url -> EndpointUrl.parse("--advertise-client-urls", url));
    List<EndpointUrl> apiUrls = new ArrayList<>(parse("--listen-client-urls", clientUrls));
    apiUrls.addAll(parse("--listen-client-http-urls", listenHttp.values()));
    List<EndpointUrl> metricsUrls = parse("--listen-metrics-urls", listenMetrics.values());
    boolean encrypted =
        Stream.concat(apiUrls.stream(), metricsUrls.stream()).anyMatch(EndpointUrl::isEncrypted);
    EtcdConfig.Certificates clientTls = certificates.client(directory, apiUrls, encrypted);
    EtcdConfig.Certificates peerTls =
        certificates.peer(directory, EndpointUrl.parseAll("--listen-peer-urls", peerUrl));
    refused.putAll(UnsupportedEtcdFlagChecker.refusedVariables(environment));
    refused.putAll(certificates.refused());
    Optional<String> refusal = skipped.check(refused, warning -> LOG.warn("{}", warning));
    if (refusal.isPresent()) {
      throw new EtcdMemberStartException(refusal.get());
    }
    InitialCluster cluster = initialCluster(directory, peerUrl);
    // After discovery, the flags do not say how many members there are.
    int members = discovery.isEnabled() ? Integer.MAX_VALUE : cluster.members().size();
    Set<String> gates = features.enabled();
    return new EtcdConfig(
        member.name,
        new EtcdConfig.Storage(
            directory,
            walDirectory.isEmpty() ? null : Path.of(walDirectory).toAbsolutePath().normalize(),
            RocksSettings.DEFAULT),
        new EtcdConfig.Cluster(
            cluster, initialClusterState.equals("existing"), membership.settings()),
        new EtcdConfig.Clients(
            clientUrls,
            advertised,
            clientTls,
            new EtcdConfig.HttpSettings(
                listenHttp.values(), listenMetrics.values(), http.policy())),
        new EtcdConfig.Peers(peerUrl, peerTls, peerSanCheck()),
        raft.settings(members, limits.maxRequestBytes()),
        limits.limits(),
        new EtcdConfig.Services(
            limits.watch(), auth.settings(), gates.contains(FeatureGateOptions.LEASE_CHECKPOINT)),
        corruption.settings(gates));
  }

  private EtcdConfig.PeerSanCheck peerSanCheck() {
    if (skipPeerSans == null) {
      return EtcdConfig.PeerSanCheck.DEFAULT;
    }
    return skipPeerSans ? EtcdConfig.PeerSanCheck.SKIP : EtcdConfig.PeerSanCheck.ENFORCE;
  }

  private InitialCluster initialCluster(Path directory, String peerUrl) {
    boolean fresh = !MemberBootstrap.hasIdentity(directory.resolve("member"));
    InitialCluster cluster = discovery.cluster(member, peerUrl, fresh);
    if (fresh && initialClusterState.equals("new") && cluster.members().containsKey("")) {
      throw new EtcdMemberStartException(
          "--initial-cluster has a URL without a name: use m1=https://host:2380,..., or"
              + " --initial-cluster-state existing to join a running cluster");
    }
    return cluster;
  }

  private static List<EndpointUrl> parse(String flag, List<String> urls) {
    return urls.stream().map(url -> EndpointUrl.parse(flag, url)).toList();
  }

  private static String localhostUrl(boolean encrypted, int port) {
    return (encrypted ? "https" : "http") + "://localhost:" + port;
  }

  /** Reads the configuration from the file only, as etcd does. */
  private EtcdConfig fromFile(Path file, EtcdLogSettings.Configurer logging) {
    List<String> warnings = new ArrayList<>();
    EtcdCommand command = new EtcdCommand();
    command.environment = Map.of();
    List<String> arguments =
        new ArrayList<>(EtcdConfigFile.arguments(file, warnings::add, command.refused));
    skipped.names().forEach(name -> arguments.add(SkipSettingFlag.NAME + "=" + name));
    CommandLine line = new CommandLine(command).setDefaultValueProvider(_ -> null);
    try {
      line.parseArgs(arguments.toArray(String[]::new));
    } catch (CommandLine.ParameterException e) {
      throw new EtcdMemberStartException("--config-file " + file + ": " + e.getMessage(), e);
    }
    List<String> ignored = new ArrayList<>();
    for (OptionSpec option : spec.options()) {
      String name = option.longestName();
      boolean onCommandLine = spec.commandLine().getParseResult().hasMatchedOption(option);
      if (name.equals("--config-file") || name.equals(SkipSettingFlag.NAME)) {
        continue;
      }
      String variable = UnsupportedEtcdFlagChecker.environmentVariable(name);
      if ((onCommandLine || environment.containsKey(variable))
          && EtcdFlags.mayRestrictAccess(name)
          && !line.getParseResult().hasMatchedOption(name)) {
        command.refused.put(
            name.substring("--".length()),
            "with --config-file, only the file is read; move it there");
      }
      if (onCommandLine) {
        ignored.add(name);
      }
      if (environment.containsKey(variable)) {
        ignored.add(variable);
      }
    }
    if (unmatched != null) {
      unmatched.stream()
          .filter(text -> text.startsWith("--"))
          .map(text -> text.replaceFirst("=.*", ""))
          .forEach(ignored::add);
    }
    if (!ignored.isEmpty()) {
      warnings.add("--config-file is given, so these are ignored: " + String.join(", ", ignored));
    }

    return command.config(settings -> {
      logging.configure(settings);
      warnings.forEach(warning -> LOG.warn("{}", warning));
    });
  }

  private void warnOfShadowedVariables() {
    for (OptionSpec option : spec.options()) {
      String variable = UnsupportedEtcdFlagChecker.environmentVariable(option.longestName());
      if (environment.containsKey(variable)
          && spec.commandLine().getParseResult().hasMatchedOption(option)) {
        LOG.warn("{} is given, so {} is ignored", option.longestName(), variable);
      }
    }
  }
}
