/* shadow_path.h - where Pacemaker's commands keep the shadow CIB that CIB_shadow names, as crmsh expects it.
 */
#ifndef HF_CLI_PACEMAKER_SHADOW_PATH_H
#define HF_CLI_PACEMAKER_SHADOW_PATH_H

/* The caller frees the result. */
char *shadow_path(const char *name);
/* If CIB_shadow is set and CIB_file is not, points CIB_file at the shadow file. */
void shadow_use_named(void);

#endif
