package journal

// Previous is the highest format of the previous release. A node starts matches in no earlier one.
const Previous = Format10
