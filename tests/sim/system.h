/* system.h - how the simulation takes the place of a function that holdfastd's shell calls.
 *
 * The linker's --wrap does it; SIM_WRAPPED in module.am lists the names. */
#ifndef SIM_SYSTEM_H
#define SIM_SYSTEM_H

/* Begins the definition of a wrapper.  The compiler checks it against the real function's declaration. */
#define SIM_WRAP(type, name, ...)                                                                            \
    __typeof__(name) __wrap_##name;                                                                          \
    type __wrap_##name(__VA_ARGS__)

#endif
