package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.BackendTLSPolicy;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GRPCRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClass;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayClassStatusBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatusAddress;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayStatusBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRoute;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.HTTPRouteStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ListenerStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ListenerStatusBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ParentReference;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.ParentReferenceBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.PolicyAncestorStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.PolicyAncestorStatusBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.PolicyStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.RouteGroupKind;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.RouteParentStatus;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.RouteParentStatusBuilder;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.SupportedFeature;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.route.HostPattern;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/** Builds the desired statuses of objects, and collects those that differ from the current ones. */
final class GatewayApiStatusBuilder {
  /** The API's limit for the status of a policy. */
  private static final int MAX_ANCESTORS = 16;

  private final String now;
  private final boolean assignsAddresses;
  private final List<TranslationResult.Status> changed = new ArrayList<>();

  /**
   * @param now the current time as an API timestamp
   */
  GatewayApiStatusBuilder(String now, boolean assignsAddresses) {
    this.now = now;
    this.assignsAddresses = assignsAddresses;
  }

  List<TranslationResult.Status> changed() {
    return List.copyOf(changed);
  }

  private void addIfChanged(HasMetadata object, @Nullable Object before, Object desired) {
    if (!desired.equals(before)) {
      changed.add(new TranslationResult.Status(object, desired));
    }
  }

  private List<Condition> conditions(
      HasMetadata object,
      @Nullable List<Condition> before,
      List<GatewayApiCondition> findings,
      String... required) {
    return GatewayApiCondition.summarize(findings, required).stream()
        .map(one -> one.toApiCondition(object.getMetadata().getGeneration(), before, now))
        .toList();
  }

  private static boolean isOwn(@Nullable String controller) {
    return IngressClasses.CONTROLLER.equals(controller);
  }

  void add(GatewayClass one, List<GatewayApiCondition> findings) {
    var before = one.getStatus();
    addIfChanged(
        one,
        before,
        new GatewayClassStatusBuilder()
            .withConditions(
                conditions(
                    one,
                    before == null ? null : before.getConditions(),
                    findings,
                    GatewayApiCondition.ACCEPTED))
            .withSupportedFeatures(
                SupportedFeatures.of(assignsAddresses).stream().map(SupportedFeature::new).toList())
            .build());
  }

  void add(ParsedGateway parsed, List<String> addresses) {
    Gateway gateway = parsed.gateway();
    var before = gateway.getStatus();
    List<GatewayApiCondition> findings = new ArrayList<>(parsed.findings());
    boolean hasServing = parsed.listeners().stream().anyMatch(GatewayListener::isServing);
    if (!hasServing || !parsed.listeners().stream().allMatch(GatewayListener::isServing)) {
      findings.add(
          new GatewayApiCondition(
              GatewayApiCondition.ACCEPTED,
              hasServing,
              "ListenersNotValid",
              "see the conditions of the listeners"));
    }
    if (!hasServing) {
      findings.add(GatewayApiCondition.notProgrammed("Invalid", "no listener can be served"));
    }
    List<ListenerStatus> old = before == null ? List.of() : before.getListeners();
    addIfChanged(
        gateway,
        before,
        new GatewayStatusBuilder()
            .withAddresses(addresses.stream().map(GatewayApiStatusBuilder::address).toList())
            .withConditions(
                conditions(
                    gateway,
                    before == null ? null : before.getConditions(),
                    findings,
                    GatewayApiCondition.ACCEPTED,
                    GatewayApiCondition.PROGRAMMED))
            .withListeners(parsed.listeners().stream().map(one -> listener(one, old)).toList())
            .build());
  }

  private static GatewayStatusAddress address(String address) {
    return new GatewayStatusAddress(
        IpAddresses.isAddress(address) ? "IPAddress" : "Hostname", address);
  }

  private ListenerStatus listener(GatewayListener listener, List<ListenerStatus> before) {
    List<GatewayApiCondition> findings = new ArrayList<>(listener.findings());
    if (!listener.isServing()
        && findings.stream().noneMatch(one -> one.type().equals(GatewayApiCondition.PROGRAMMED))) {
      findings.add(GatewayApiCondition.notProgrammed("Invalid", "the listener is not accepted"));
    }
    List<Condition> old =
        before.stream()
            .filter(one -> listener.name().equals(one.getName()))
            .flatMap(one -> one.getConditions().stream())
            .toList();
    return new ListenerStatusBuilder()
        .withName(listener.name())
        .withAttachedRoutes(listener.attachedRoutes())
        .withSupportedKinds(
            listener.allowedRoutes().kinds().stream()
                .map(kind -> new RouteGroupKind(ReferenceGrantChecker.GROUP, kind))
                .toList())
        .withConditions(
            conditions(
                listener.gateway(),
                old,
                findings,
                GatewayApiCondition.ACCEPTED,
                GatewayApiCondition.PROGRAMMED,
                GatewayApiCondition.RESOLVED))
        .build();
  }

  /** Adds the status of a route, preserving the entries of other controllers. */
  void add(ParsedRoute route, HostClaimResolver claims) {
    List<RouteParentStatus> old = parentStatuses(route.route());
    List<RouteParentStatus> own = new ArrayList<>();
    route
        .parents()
        .forEach((parent, attachment) -> {
          List<GatewayApiCondition> findings = new ArrayList<>(attachment.findings());
          findings.addAll(route.findings());
          hostConflict(route, attachment, claims).ifPresent(findings::add);
          List<Condition> before =
              old.stream()
                  .filter(
                      one -> isOwn(one.getControllerName()) && parent.equals(one.getParentRef()))
                  .flatMap(one -> one.getConditions().stream())
                  .toList();
          own.add(
              new RouteParentStatusBuilder()
                  .withControllerName(IngressClasses.CONTROLLER)
                  .withParentRef(parent)
                  .withConditions(
                      conditions(
                          route.route(),
                          before,
                          findings,
                          GatewayApiCondition.ACCEPTED,
                          GatewayApiCondition.RESOLVED))
                  .build());
        });
    merged(old, own, one -> isOwn(one.getControllerName()))
        .ifPresent(all ->
            changed.add(new TranslationResult.Status(route.route(), new HTTPRouteStatus(all))));
  }

  /** Returns the list with this controller's entries replaced; empty if they are unchanged. */
  private static <T> Optional<List<T>> merged(List<T> old, List<T> own, Predicate<T> isOwn) {
    return old.stream().filter(isOwn).toList().equals(own)
        ? Optional.empty()
        : Optional.of(Stream.concat(old.stream().filter(isOwn.negate()), own.stream()).toList());
  }

  private static List<RouteParentStatus> parentStatuses(HasMetadata route) {
    return switch (route) {
      case HTTPRoute http when http.getStatus() != null -> http.getStatus().getParents();
      case GRPCRoute grpc when grpc.getStatus() != null -> grpc.getStatus().getParents();
      default -> List.of();
    };
  }

  private static Optional<GatewayApiCondition> hostConflict(
      ParsedRoute route, RouteAttachment attachment, HostClaimResolver claims) {
    Set<HostPattern> lost = new LinkedHashSet<>();
    Set<HostPattern> kept = new HashSet<>();
    attachment
        .hosts()
        .forEach((listener, hosts) ->
            hosts.forEach(host ->
                (claims.owners().allows(host, claims.effectiveNamespace(route, listener, host))
                        ? kept
                        : lost)
                    .add(host)));
    if (lost.isEmpty()) {
      return Optional.empty();
    }
    String message = "another namespace owns the hosts " + lost;
    return Optional.of(
        kept.isEmpty()
            ? GatewayApiCondition.rejected("HostnameConflict", message)
            : GatewayApiCondition.ignored(message));
  }

  /**
   * Adds the status of a policy, preserving the entries of other controllers.
   *
   * @param gateways the Gateways that route to the policy's Services, as {@code namespace/name}
   */
  void add(BackendTlsPolicyReader.Result result, Collection<String> gateways) {
    BackendTLSPolicy policy = result.policy();
    List<PolicyAncestorStatus> old =
        policy.getStatus() == null ? List.of() : policy.getStatus().getAncestors();
    long others = old.stream().filter(one -> !isOwn(one.getControllerName())).count();
    List<PolicyAncestorStatus> own =
        gateways.stream()
            .limit(Math.max(0, MAX_ANCESTORS - others))
            .map(gateway -> ancestor(result, gateway, old))
            .toList();
    merged(old, own, one -> isOwn(one.getControllerName()))
        .ifPresent(all -> changed.add(new TranslationResult.Status(policy, new PolicyStatus(all))));
  }

  private PolicyAncestorStatus ancestor(
      BackendTlsPolicyReader.Result result, String gateway, List<PolicyAncestorStatus> old) {
    ParentReference ancestor =
        new ParentReferenceBuilder()
            .withGroup(ReferenceGrantChecker.GROUP)
            .withKind("Gateway")
            .withNamespace(Store.namespaceOf(gateway))
            .withName(Store.nameOf(gateway))
            .build();
    List<Condition> before =
        old.stream()
            .filter(one -> isOwn(one.getControllerName()) && ancestor.equals(one.getAncestorRef()))
            .flatMap(one -> one.getConditions().stream())
            .toList();
    return new PolicyAncestorStatusBuilder()
        .withControllerName(IngressClasses.CONTROLLER)
        .withAncestorRef(ancestor)
        .withConditions(
            conditions(
                result.policy(),
                before,
                result.findings(),
                GatewayApiCondition.ACCEPTED,
                GatewayApiCondition.RESOLVED))
        .build();
  }
}
