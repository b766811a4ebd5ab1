/** Configuration, startup and HTTP support shared by the programs. */
@NullMarked
package io.outboxcdc.service;

import org.jspecify.annotations.NullMarked;
