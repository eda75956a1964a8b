/** Reports whether a file is a copy of a library. It is the author's, but stays writable like a package. */
export const isVendored = (file: string): boolean => /(^|[\\/])(vendor|third_party)[\\/]/.test(file);
