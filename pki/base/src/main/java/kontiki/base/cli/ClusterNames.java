package kontiki.base.cli;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The names of the clusters on a host, and the flag that selects one in every command. */
public final class ClusterNames {
  public static final String FLAG = "--cluster-name";
  public static final String HELP = "Use the cluster that 'up --cluster-name NAME' created.";

  /** The name appears twice in the paths of Unix sockets, which are limited to 107 bytes. */
  private static final int MAX_LENGTH = 15;

  /** Rejects an invalid or empty name as a usage error. */
  public static final class Converter implements ITypeConverter<String> {
    @Override
    public String convert(String name) {
      try {
        check(name);
        return name;
      } catch (IllegalArgumentException invalid) {
        throw new TypeConversionException(invalid.getMessage());
      }
    }
  }

  /** Finds named clusters for the modules that cannot read a cluster's settings. */
  public interface Locator {
    /**
     * Returns the data directory of the cluster.
     *
     * @param given the data directory, if the user has specified that too
     * @throws IOException if no cluster has the name, or the directory belongs to another one
     */
    Path dataDirectory(String name, @Nullable Path given) throws IOException;
  }

  private ClusterNames() {}

  /** Throws IllegalArgumentException unless the text can name a cluster. */
  public static void check(String name) {
    if (name.equals("default")) {
      throw new IllegalArgumentException("the default cluster has no name: omit the flag");
    }
    if (!isValid(name)) {
      throw new IllegalArgumentException(
          "a cluster name has 1 to "
              + MAX_LENGTH
              + " lowercase letters, digits or '-', starts with a letter and does not end with"
              + " '-'");
    }
  }

  public static boolean isValid(String name) {
    return name.length() <= MAX_LENGTH
        && name.matches("[a-z]([-a-z0-9]*[a-z0-9])?")
        && !name.equals("default");
  }

  /** Returns the kubeconfig context of a named cluster. */
  public static String context(String name) {
    return "kontiki-" + name;
  }
}
