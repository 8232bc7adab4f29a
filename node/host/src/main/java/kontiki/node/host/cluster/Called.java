package kontiki.node.host.cluster;

/** How people call this executable: an installed one by its name, that of a source tree there. */
public final class Called {

  /** For messages, which people copy. */
  public static final String NAME = System.getProperty("kontiki.called", "./kontiki");

  /** The same for annotations, in picocli's words. */
  public static final String IN_HELP = "${sys:kontiki.called:-./kontiki}";

  private Called() {}

  /** Whether it is that of the package. */
  public static boolean isInstalled() {
    return NAME.equals("kontiki");
  }
}
