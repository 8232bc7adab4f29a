/** Encryption of Secrets at rest: finding which keys are in use, and rotating them. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.maintenance.secrets;
