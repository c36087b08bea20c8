/**
 * {@code CtlCommand} lists the commands that administer a cluster. Each has a class of its name in
 * a package below this one, or in {@code deploy/backup} or {@code deploy/mirror}.
 */
package io.flotilla.deploy.ctl;
