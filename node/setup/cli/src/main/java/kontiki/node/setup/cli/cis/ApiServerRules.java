package kontiki.node.setup.cli.cis;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.setup.cli.cis.ComponentState.Running;
import kontiki.node.setup.cli.cis.Finding.Result;
import kontiki.node.setup.spec.HardeningProfile;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.AuthorizationMode;
import kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityConfiguration;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration;
import kontiki.orchestrator.apiserver.audit.AuditPolicy;
import kontiki.orchestrator.apiserver.audit.AuditPolicy.AuditSettings;
import kontiki.orchestrator.apiserver.audit.AuditPolicy.Level;
import kontiki.orchestrator.apiserver.audit.AuditPolicy.Stage;
import kontiki.orchestrator.apiserver.authentication.AnonymousAccess;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Algorithm;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.GroupResource;
import kontiki.orchestrator.apiserver.options.AdmissionOptions;
import kontiki.orchestrator.apiserver.options.AuditOptions;
import kontiki.orchestrator.apiserver.options.AuthenticationOptions;
import kontiki.orchestrator.apiserver.options.AuthorizationOptions;
import kontiki.orchestrator.apiserver.options.EncryptionOptions;

/** The rules that need the API server's own interpretation of its flags and files. */
record ApiServerRules(Running server) {
  /** From the weakest to the strictest. */
  private static final List<String> LEVELS = List.of("privileged", "baseline", "restricted");

  /** Requests to log without their bodies, as VERB RESOURCE[.GROUP][/SUBRESOURCE]. */
  private static final List<String> CREDENTIAL_REQUESTS =
      List.of(
          "get secrets",
          "list secrets",
          "create secrets",
          "update secrets",
          "patch secrets",
          "get configmaps",
          "create configmaps",
          "create tokenreviews.authentication.k8s.io");

  private static final List<String> WORKLOAD_REQUESTS =
      List.of(
          "create pods",
          "delete pods",
          "create deployments.apps",
          "patch deployments.apps",
          "create pods/exec",
          "create pods/portforward",
          "get pods/proxy",
          "get services/proxy");

  Finding anonymous() {
    int status = server.responses().anonymousStatus();
    AnonymousAccess access = server.options(AuthenticationOptions.class).settings().anonymous();
    if (status != 401 || !access.enabled()) {
      return Finding.of(status == 401, "an anonymous request for /version got " + status);
    }
    String paths = access.paths().isEmpty() ? "all paths" : String.join(", ", access.paths());
    return !access.paths().isEmpty() && HardeningProfile.ANONYMOUS_PATHS.containsAll(access.paths())
        ? new Finding(Result.EXCEPTION, "Load balancers and 'join' need these paths: " + paths)
        : Finding.of(false, "anonymous requests are allowed for " + paths);
  }

  Finding authorizer(String name, boolean wanted) {
    boolean isOn =
        server
            .options(AuthorizationOptions.class)
            .authorizers()
            .initial()
            .contains(AuthorizationMode.valueOf(name));
    return Finding.of(isOn == wanted, isOn ? "it is on" : "it is off");
  }

  Finding plugin(String name, boolean wanted) {
    boolean isOn = server.options(AdmissionOptions.class).plugins().contains(name);
    return Finding.of(isOn == wanted, name + (isOn ? " is on" : " is off"));
  }

  /** An age or a number of 0 fails, because it lets the log fill the disk. */
  Finding auditLog(String flag, long minimum) {
    AuditConfiguration audit = server.options(AuditOptions.class).audit();
    AuditConfiguration.File log = audit == null ? null : audit.log();
    if (log == null || log.path().toString().equals("-")) {
      return Finding.of(false, "there is no audit log file");
    }
    long value =
        flag.equals("--audit-log-maxsize")
            ? log.maxBytes() >> 20
            : Long.parseLong(server.flag(flag));
    return Finding.of(value >= minimum, flag + "=" + value);
  }

  Finding auditPolicy() throws IOException {
    AuditConfiguration audit = server.options(AuditOptions.class).audit();
    if (audit == null) {
      return Finding.of(false, "there is no audit policy");
    }
    server.requireUnchanged("--audit-policy-file");
    AuditPolicy policy = AuditPolicy.parse(Files.readAllBytes(audit.policy()));
    List<String> problems = new ArrayList<>();
    for (String request :
        Stream.concat(CREDENTIAL_REQUESTS.stream(), WORKLOAD_REQUESTS.stream()).toList()) {
      AuditSettings settings = policy.settings(attributes(request));
      if (settings.level() == Level.NONE
          || settings
              .omitted()
              .containsAll(List.of(Stage.REQUEST_RECEIVED, Stage.RESPONSE_COMPLETE))) {
        problems.add("'" + request + "' is not logged");
      } else if (settings.level() != Level.METADATA && CREDENTIAL_REQUESTS.contains(request)) {
        problems.add("'" + request + "' is logged with its body");
      }
    }
    return problems.isEmpty()
        ? Finding.of(true, audit.policy().toString())
        : Finding.of(false, String.join(", ", problems));
  }

  private static AuthorizationAttributes attributes(String request) {
    String[] words = request.split("[ /]", -1);
    GroupResource resource = GroupResource.parse(words[1]);
    return new AuthorizationAttributes(
        ApiUserInfo.of("user", ApiUserInfo.AUTHENTICATED_GROUP),
        words[0],
        true,
        resource.group(),
        "v1",
        resource.resource(),
        words.length > 2 ? words[2] : "",
        resource.resource().equals("tokenreviews") ? "" : "default",
        "name",
        "");
  }

  Finding encryption() {
    List<EncryptionSettings.Rule> rules =
        server.options(EncryptionOptions.class).settings().initial().rules();
    Optional<EncryptionSettings.Provider> provider =
        Stream.of("secrets", "*.", "*.*")
            .map(GroupResource::parse)
            .flatMap(name -> rules.stream().filter(rule -> rule.resources().contains(name)))
            .map(rule -> rule.providers().getFirst())
            .findFirst();
    return switch (provider.orElseGet(EncryptionSettings.Identity::new)) {
      case EncryptionSettings.Identity _ -> Finding.of(false, "Secrets are not encrypted");
      case EncryptionSettings.KmsProvider _ -> Finding.of(true, "kms");
      case EncryptionSettings.LocalKeys keys ->
          Finding.of(
              keys.algorithm() != Algorithm.AESGCM,
              keys.algorithm().name().toLowerCase(Locale.ROOT));
    };
  }

  /** A weaker namespace or an exemption is the administrator's choice, and needs a review. */
  Finding podSecurity(String needed) throws IOException {
    server.requireUnchanged("--admission-control-config-file");
    var settings = server.options(AdmissionOptions.class).settings();
    if (!settings.plugins().contains("PodSecurity")) {
      return new Finding(
          Result.FAIL,
          "the plugin PodSecurity is off",
          "Remove it from --apiserver-arg disable-admission-plugins.");
    }
    PodSecurityConfiguration configuration = settings.configuration().podSecurity();
    String level = configuration.defaults().getOrDefault("enforce", "privileged");
    if (level.equals("privileged")) {
      return Finding.of(false, "Pod Security's default level is privileged");
    }
    if (LEVELS.indexOf(level) < LEVELS.indexOf(needed)) {
      return new Finding(
          Result.EXCEPTION,
          "The default level is baseline, because many images cannot run as restricted. Label the"
              + " namespaces that can.");
    }
    List<String> exempt = exemptions(configuration, needed);
    return exempt.isEmpty()
        ? Finding.of(true, "the level " + needed + " is enforced outside kube-system")
        : new Finding(Result.MANUAL, "Review these exemptions: " + String.join(", ", exempt));
  }

  private List<String> exemptions(PodSecurityConfiguration configuration, String needed) {
    List<String> namespaces = new ArrayList<>(configuration.namespaces());
    for (JsonObject namespace : server.responses().body().objects("items")) {
      String label = namespace.stringAt("metadata", "labels", "pod-security.kubernetes.io/enforce");
      if (label != null && LEVELS.subList(0, LEVELS.indexOf(needed)).contains(label)) {
        namespaces.add(namespace.stringOrEmpty("metadata", "name"));
      }
    }
    namespaces.removeIf("kube-system"::equals);
    return Stream.of(
            namespaces.stream().distinct().map(name -> "namespace " + name),
            configuration.usernames().stream().map(name -> "user " + name),
            configuration.runtimeClasses().stream().map(name -> "RuntimeClass " + name))
        .flatMap(names -> names)
        .toList();
  }
}
