package kontiki.node.setup.bootstrap.join;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.base.KubernetesVersion;
import kontiki.base.Release;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.KubeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The versions of a cluster's API servers, and the rules for the version of another host. Builds of
 * one version count as the same release.
 *
 * @param responses has one entry for each API server that has responded
 */
public record VersionSkew(List<Response> responses) {
  private static final Logger LOG = LoggerFactory.getLogger(VersionSkew.class);
  private static final ApiRequest VERSION =
      ApiRequest.get("/version").withTimeout(Duration.ofSeconds(5));
  private static final int OK = 200;
  private static final int MAX_BODY_BYTES = 64 << 10;

  /** What an API server has said about itself. */
  public sealed interface Response {}

  /** An API server that reports its version. */
  record Versioned(String server, String version) implements Response {}

  /** An API server of 1.1.0 or earlier, which does not. */
  record Unversioned(String server) implements Response {}

  /** A kube-apiserver, as during a migration from kubeadm. The rules do not apply to it. */
  record Upstream() implements Response {}

  public VersionSkew {
    responses = List.copyOf(responses);
  }

  /**
   * Asks each API server once.
   *
   * @param servers each as host and port
   */
  public static VersionSkew query(KubeConfig credentials, List<String> servers) {
    List<Response> responses = new ArrayList<>();
    for (String server : servers.stream().distinct().toList()) {
      try (ApiClient api =
              ApiClient.connect(credentials.withServers(List.of("https://" + server)));
          ApiTransport.Answer answer = api.raw(VERSION)) {
        parse(server, answer).ifPresent(responses::add);
      } catch (IOException | ApiException unreachable) {
        LOG.debug("no version: server={} reason={}", server, unreachable.getMessage());
      }
    }
    return new VersionSkew(responses);
  }

  private static Optional<Response> parse(String server, ApiTransport.Answer answer)
      throws IOException {
    if (answer.status() != OK) {
      return Optional.empty();
    }
    String version = answer.header(Release.VERSION_HEADER);
    if (version != null) {
      return Optional.of(new Versioned(server, version));
    }
    boolean isKontiki =
        Json.parseObject(answer.body().readNBytes(MAX_BODY_BYTES))
            .string("gitVersion", "")
            .endsWith(KubernetesVersion.SUFFIX);
    return Optional.of(isKontiki ? new Unversioned(server) : new Upstream());
  }

  /** Returns why a worker of this release must not run, or empty if it may. */
  public Optional<String> workerProblem(Release worker) {
    List<Response> older =
        responses.stream()
            .filter(response ->
                switch (response) {
                  case Versioned(_, String version) -> worker.isNewerThan(version);
                  case Unversioned _ -> true;
                  case Upstream _ -> false;
                })
            .toList();
    return older.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "a worker must not be newer than a control plane, but this host has %s installed, and %s"
                .formatted(worker, describe(older)));
  }

  /** Returns why a control plane of this release must not join, or empty if it may. */
  public Optional<String> controlPlaneProblem(Release joining) {
    boolean matches =
        responses.stream()
            .anyMatch(response ->
                switch (response) {
                  case Versioned(_, String version) -> version.equals(joining.version());
                  case Unversioned _ -> false;
                  case Upstream _ -> true;
                });
    return matches || responses.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "a new control plane must run the cluster's release, but this host has %s installed, and %s"
                .formatted(joining, describe(responses)));
  }

  /**
   * Throws unless this host may join with the installed release.
   *
   * @param asControlPlane false for a worker
   */
  public void requireCanJoin(boolean asControlPlane) throws IOException {
    if (responses.isEmpty()) {
      throw new IOException(
          "no API server has reported its version, so nothing was changed: run this again");
    }
    Optional<String> problem =
        asControlPlane ? controlPlaneProblem(Release.current()) : workerProblem(Release.current());
    if (problem.isPresent()) {
      throw new IOException(
          problem.get()
              + ". Nothing was changed: install the cluster's release here, or upgrade the cluster"
              + " first");
    }
  }

  private static String describe(List<Response> servers) {
    return servers.stream()
        .map(response ->
            switch (response) {
              case Versioned(String server, String version) ->
                  "the API server at %s runs %s".formatted(server, version);
              case Unversioned(String server) ->
                  "the API server at %s runs an earlier release".formatted(server);
              case Upstream _ -> "an API server is not Kontiki's";
            })
        .collect(Collectors.joining(", and "));
  }
}
