/** Rolling upgrades of a host's components to another release, without interrupting clients. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.maintenance.upgrade;
