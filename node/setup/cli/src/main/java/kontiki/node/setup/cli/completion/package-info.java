/** Computes what a shell offers when the user presses Tab in a {@code kontiki} command line. */
package kontiki.node.setup.cli.completion;
