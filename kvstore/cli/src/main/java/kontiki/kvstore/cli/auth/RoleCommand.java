package kontiki.kvstore.cli.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import kontiki.base.cli.GroupCommand;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthRoleAddRequest;
import kontiki.kvstore.api.pb.AuthRoleDeleteRequest;
import kontiki.kvstore.api.pb.AuthRoleGetRequest;
import kontiki.kvstore.api.pb.AuthRoleGetResponse;
import kontiki.kvstore.api.pb.AuthRoleGrantPermissionRequest;
import kontiki.kvstore.api.pb.AuthRoleListRequest;
import kontiki.kvstore.api.pb.AuthRoleRevokePermissionRequest;
import kontiki.kvstore.api.pb.Permission;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.output.ResponsePrinter;
import kontiki.kvstore.cli.output.SimplePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "role",
    description = "Manage roles and their permissions.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      RoleCommand.Add.class,
      RoleCommand.Get.class,
      RoleCommand.ListRoles.class,
      RoleCommand.Delete.class,
      RoleCommand.GrantPermission.class,
      RoleCommand.RevokePermission.class
    })
public final class RoleCommand extends GroupCommand {

  /** Formats a role for {@code -w simple}. */
  static String format(String role, AuthRoleGetResponse response) {
    var text = new StringBuilder("Role " + role + "\nKV Read:");
    append(text, response, type -> type != Permission.Type.WRITE);
    text.append("\nKV Write:");
    append(text, response, type -> type != Permission.Type.READ);
    return text.toString();
  }

  private static void append(
      StringBuilder text, AuthRoleGetResponse response, Predicate<Permission.Type> filter) {
    for (Permission permission : response.getPermList()) {
      if (filter.test(permission.getPermType())) {
        var range = new KeyRange(permission.getKey(), permission.getRangeEnd());
        text.append("\n\t").append(format(range));
        if (!range.isSingle()
            && !range.key().isEmpty()
            && KeyRange.prefixEnd(range.key()).equals(range.end())) {
          text.append(" (prefix ").append(range.key().toStringUtf8()).append(')');
        }
      }
    }
  }

  private static String format(KeyRange range) {
    String key = range.key().toStringUtf8();
    if (range.isSingle()) {
      return key;
    }
    return "["
        + key
        + ", "
        + (range.isUnbounded() ? "<open ended>" : range.end().toStringUtf8() + ")");
  }

  /** Prints one name per line, or nothing if there are no names. */
  static void printNames(ResponsePrinter printer, Message response, List<String> names) {
    if (!(printer instanceof SimplePrinter) || !names.isEmpty()) {
      printer.auth(response, String.join("\n", names));
    }
  }

  /** Parses the KEY and END of a permission. An empty prefix matches all keys. */
  private static KeyRange parseRange(List<String> arguments, boolean prefix, boolean fromKey) {
    if (prefix && fromKey) {
      throw KvCommandException.badArguments("--from-key and --prefix flags are mutually exclusive");
    }
    if (arguments.size() > 1 && (prefix || fromKey)) {
      throw KvCommandException.badArguments(
          "unexpected endkey argument with " + (prefix ? "--prefix" : "--from-key") + " flag");
    }
    var key = ByteString.copyFromUtf8(arguments.getFirst());
    if (key.isEmpty()) {
      return new KeyRange(KeyRange.ZERO, prefix || fromKey ? KeyRange.ZERO : ByteString.EMPTY);
    }
    if (prefix) {
      return KeyRange.prefix(key);
    }
    if (fromKey) {
      return KeyRange.from(key);
    }
    return arguments.size() > 1
        ? new KeyRange(key, ByteString.copyFromUtf8(arguments.get(1)))
        : KeyRange.single(key);
  }

  @Command(
      name = "add",
      description = "Create a role with no permissions.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv role add writer")
  static final class Add extends AbstractKvCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The role name.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 1, "role add command requires role name as its argument");
      var request = AuthRoleAddRequest.newBuilder().setName(arguments.getFirst()).build();
      callAndPrint(AuthGrpc.getRoleAddMethod(), request, "Role " + request.getName() + " created");
    }
  }

  @Command(
      name = "get",
      description = "Show a role's permissions.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv role get writer")
  static final class Get extends AbstractKvCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The role name.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 1, "role get command requires role name as its argument");
      var printer = printer();
      var request = AuthRoleGetRequest.newBuilder().setRole(arguments.getFirst()).build();
      var role = call(AuthGrpc.getRoleGetMethod(), request);
      printer.auth(role, format(request.getRole(), role));
    }
  }

  @Command(
      name = "list",
      description = "List all roles.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv role list")
  static final class ListRoles extends AbstractKvCommand {
    @Parameters(arity = "0..*", hidden = true)
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 0, "role list command requires no arguments");
      var printer = printer();
      var roles = call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
      printNames(printer, roles, roles.getRolesList());
    }
  }

  @Command(
      name = "delete",
      description = "Delete a role and revoke it from all users.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv role delete writer")
  static final class Delete extends AbstractKvCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The role name.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 1, "role delete command requires role name as its argument");
      var request = AuthRoleDeleteRequest.newBuilder().setRole(arguments.getFirst()).build();
      callAndPrint(
          AuthGrpc.getRoleDeleteMethod(), request, "Role " + request.getRole() + " deleted");
    }
  }

  @Command(
      name = "grant-permission",
      description = "Grant a role access to a key or a range of keys.",
      footerHeading = "%nExamples:%n",
      footer = {
        "  kontiki kv role grant-permission writer readwrite /app/ --prefix",
        "  kontiki kv role grant-permission reader read a z       from a, excluding z",
        "  kontiki kv role grant-permission all readwrite '' --prefix"
      })
  static final class GrantPermission extends AbstractKvCommand {
    @Parameters(
        arity = "0..*",
        paramLabel = "ROLE read|write|readwrite KEY [END]",
        description = "The role, the permission type and the keys.")
    private List<String> arguments = List.of();

    @Option(names = "--prefix", description = "Grant access to all keys with the prefix KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "Grant access to all keys >= KEY, in byte order.")
    private boolean fromKey;

    @Override
    public void execute() {
      if (arguments.size() < 3) {
        throw KvCommandException.badArguments(
            "role grant command requires role name, permission type, and key [endkey] as its"
                + " argument");
      }
      var type = parseType(arguments.get(1));
      var range = parseRange(arguments.subList(2, arguments.size()), prefix, fromKey);
      var request =
          AuthRoleGrantPermissionRequest.newBuilder()
              .setName(arguments.getFirst())
              .setPerm(
                  Permission.newBuilder()
                      .setPermType(type)
                      .setKey(range.key())
                      .setRangeEnd(range.end()))
              .build();
      callAndPrint(
          AuthGrpc.getRoleGrantPermissionMethod(),
          request,
          "Role " + request.getName() + " updated");
    }

    private static Permission.Type parseType(String text) {
      return switch (text.toUpperCase(Locale.ROOT)) {
        case "READ" -> Permission.Type.READ;
        case "WRITE" -> Permission.Type.WRITE;
        case "READWRITE" -> Permission.Type.READWRITE;
        default -> throw KvCommandException.badArguments("invalid permission type: " + text);
      };
    }
  }

  @Command(
      name = "revoke-permission",
      description = "Revoke a permission. The range must match the granted range exactly.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv role revoke-permission writer /app/ --prefix")
  static final class RevokePermission extends AbstractKvCommand {
    @Parameters(
        arity = "0..*",
        paramLabel = "ROLE KEY [END]",
        description = "The role and the keys.")
    private List<String> arguments = List.of();

    @Option(names = "--prefix", description = "Revoke the permission on the prefix KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "Revoke the permission on all keys >= KEY.")
    private boolean fromKey;

    @Override
    public void execute() {
      if (arguments.size() < 2) {
        throw KvCommandException.badArguments(
            "role revoke-permission command requires role name and key [endkey] as its argument");
      }
      String role = arguments.getFirst();
      var range = parseRange(arguments.subList(1, arguments.size()), prefix, fromKey);
      var request =
          AuthRoleRevokePermissionRequest.newBuilder()
              .setRole(role)
              .setKey(range.key())
              .setRangeEnd(range.end())
              .build();
      // etcdctl prints the key as given, even though an empty key is sent as NUL.
      var displayed = new KeyRange(ByteString.copyFromUtf8(arguments.get(1)), range.end());
      callAndPrint(
          AuthGrpc.getRoleRevokePermissionMethod(),
          request,
          "Permission of "
              + (displayed.isSingle() ? "key " : "range ")
              + format(displayed)
              + " is revoked from role "
              + role);
    }
  }
}
