/** Commands that inspect and administer the cluster through the controller. */
package io.flotilla.deploy.ctl;
