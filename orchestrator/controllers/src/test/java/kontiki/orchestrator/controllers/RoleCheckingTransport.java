package kontiki.orchestrator.controllers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;

/** Fails the test if a controller sends a request that its bootstrap role does not allow. */
final class RoleCheckingTransport implements ApiTransport {
  private static final Path POLICY =
      Path.of(
          "../apiserver/src/main/resources/kontiki/orchestrator/apiserver/authorization/bootstrap-policy.txt");
  private static final Pattern ROLE =
      Pattern.compile("(?:controller |local \\S+ system:controller:)(\\S+)");
  private static final Pattern RESOURCE_PATH =
      Pattern.compile(
          "/(?:api|apis/(?<group>[^/]+))/[^/]+(?:/namespaces/[^/]+(?=/(?!status$|finalize$)))?"
              + "/(?<resource>[^/]+)(?<name>/[^/]+)?(?<subresource>/[^/]+)?.*");
  private static final Map<String, Set<String>> GRANTS = grants();

  private final ApiTransport server;
  private final String account;

  RoleCheckingTransport(ApiTransport server, String account) {
    this.server = server;
    this.account = account;
  }

  private static Map<String, Set<String>> grants() {
    Map<String, Set<String>> all = new HashMap<>();
    Set<String> role = new HashSet<>();
    try {
      for (String line : Files.readAllLines(POLICY)) {
        String[] rule = line.strip().split(" : ", -1);
        if (!line.startsWith(" ")) {
          Matcher header = ROLE.matcher(line);
          role = all.computeIfAbsent(header.matches() ? header.group(1) : "", _ -> new HashSet<>());
        } else if (rule.length >= 3) {
          for (String verb : rule[0].split(" ", -1)) {
            for (String group : rule[1].split(" ", -1)) {
              for (String resource : rule[2].split(" ", -1)) {
                role.add(verb + " " + group + " " + resource);
              }
            }
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return all;
  }

  @Override
  public Answer send(ApiRequest request) throws IOException, InterruptedException {
    Matcher path = RESOURCE_PATH.matcher(request.path().split("\\?", -1)[0]);
    if (path.matches()) {
      String verb = verb(request, path.group("name") != null);
      String group = Objects.requireNonNullElse(path.group("group"), "core");
      String subresource = Objects.requireNonNullElse(path.group("subresource"), "");
      Set<String> granted = GRANTS.getOrDefault(account, Set.of());
      if (Stream.of(
              group + " " + path.group("resource") + subresource,
              group + " *",
              "* *" + subresource,
              "* *")
          .noneMatch(target -> granted.contains(verb + " " + target))) {
        throw new AssertionError(account + " may not " + verb + " " + request.path());
      }
    }
    return server.send(request);
  }

  private static String verb(ApiRequest request, boolean isNamed) {
    return switch (request.method()) {
      case "GET" -> isNamed ? "get" : request.path().contains("watch=true") ? "watch" : "list";
      case "POST" -> "create";
      case "PUT" -> "update";
      case "PATCH" -> "patch";
      default -> isNamed ? "delete" : "deletecollection";
    };
  }

  @Override
  public String server() {
    return server.server();
  }

  @Override
  public void close() {
    server.close();
  }
}
